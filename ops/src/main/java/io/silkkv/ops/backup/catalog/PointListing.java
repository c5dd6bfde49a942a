package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/** A listing of a destination's restore points, also of those whose base is gone. Immutable. */
public final class PointListing {
  private final List<PointSequence> strands;

  private PointListing(List<PointSequence> strands) {
    this.strands = strands;
  }

  /** Reads no object. */
  static PointListing list(ObjectStore store) throws IOException {
    Map<PointName, PointSequence.Builder> found = new HashMap<>();
    store.names(
        PointName.FOLDER,
        name ->
            PointName.parse(name)
                .ifPresent(point ->
                    found
                        .computeIfAbsent(
                            PointSequence.sharedBy(point), _ -> new PointSequence.Builder())
                        .add(point)));
    return new PointListing(
        found.entrySet().stream()
            .map(each -> each.getValue().build(each.getKey()))
            .sorted(
                Comparator.comparing(
                    PointSequence::last, PointName.ORDER.thenComparing(PointName::run)))
            .toList());
  }

  List<PointSequence> strands() {
    return strands;
  }

  /** The backups that they build on, in ascending order. */
  public List<String> bases() {
    return strands.stream().map(PointSequence::base).distinct().toList();
  }

  long countOn(String base) {
    return strands.stream()
        .filter(each -> each.base().equals(base))
        .mapToLong(PointSequence::size)
        .sum();
  }

  /** The last point of each run that has one on these bases. */
  List<PointName> lastOfRuns(Predicate<String> bases) {
    Map<String, PointName> last = new TreeMap<>();
    for (PointSequence strand : strands) {
      if (bases.test(strand.base())) {
        last.merge(strand.last().run(), strand.last(), BinaryOperator.maxBy(PointName.ORDER));
      }
    }
    return List.copyOf(last.values());
  }
}

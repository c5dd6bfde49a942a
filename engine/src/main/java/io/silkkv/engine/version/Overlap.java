package io.silkkv.engine.version;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.iterator.InternalIterator;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables that a get of a new table's keys would also consult, each with the share of those keys
 * that it stands for. Every table of level 0 and every deeper level adds up to 1 at most. Uses only
 * what open tables keep on the heap.
 */
public final class Overlap {
  private record Part(Slice end, long bytes) {}

  private Overlap() {}

  /** For the table that a flush writes of these entries, which it closes. */
  public static Map<Path, Double> ofFlush(Version tree, InternalIterator entries) {
    try (entries) {
      entries.seekToFirst();
      if (!entries.valid()) {
        return Map.of();
      }
      Slice first = entries.key().copy();
      entries.seekToLast();
      return of(tree, Set.of(), first, entries.key());
    }
  }

  /**
   * For an output of a compaction. Where it will end is estimated from the indexes of the inputs.
   *
   * @param from where it begins; null for where the inputs do
   * @param bytes size at which it ends
   */
  public static Map<Path, Double> ofOutput(
      Version tree, Collection<TableFile> inputs, @Nullable Slice from, long bytes) {
    Slice first =
        from != null
            ? from
            : Collections.min(inputs.stream().map(input -> input.metadata().smallest()).toList());
    List<Part> parts =
        inputs.stream()
            .flatMap(Overlap::parts)
            .filter(part -> part.end().compareTo(first) >= 0)
            .sorted(Comparator.comparing(Part::end))
            .toList();
    Slice last = first;
    long left = bytes;
    for (int i = 0; i < parts.size() && left > 0; i++) {
      last = parts.get(i).end();
      left -= parts.get(i).bytes();
    }
    return of(tree, inputs.stream().map(TableFile::path).collect(Collectors.toSet()), first, last);
  }

  private static Map<Path, Double> of(Version tree, Set<Path> leaving, Slice first, Slice last) {
    Map<Path, Double> shares = new HashMap<>();
    for (int level = 0; level < Levels.COUNT; level++) {
      Map<Path, Long> overlapping = new HashMap<>();
      for (TableFile table : tree.tables(level)) {
        if (table.metadata().overlaps(first, last)) {
          overlapping.put(table.path(), bytesWithin(table, first, last));
        }
      }
      double all = overlapping.values().stream().mapToLong(Long::longValue).sum();
      for (Map.Entry<Path, Long> table : overlapping.entrySet()) {
        shares.put(table.getKey(), level == 0 ? 1 : table.getValue() / all);
      }
    }
    shares.keySet().removeAll(leaving);
    return shares;
  }

  /** At least 1. */
  private static long bytesWithin(TableFile table, Slice first, Slice last) {
    TableMetadata known = table.metadata();
    if (known.smallest().compareTo(first) >= 0 && known.largest().compareTo(last) <= 0) {
      return Math.max(1, known.fileBytes());
    }
    long bytes = 1;
    for (Part part : parts(table).toList()) {
      bytes += part.end().compareTo(first) >= 0 ? part.bytes() : 0;
      if (part.end().compareTo(last) >= 0) {
        break;
      }
    }
    return bytes;
  }

  private static Stream<Part> parts(TableFile table) {
    List<Slice> ends = table.reader().partitionEnds();
    return ends.stream().map(end -> new Part(end, table.metadata().fileBytes() / ends.size()));
  }
}

package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.v1.SegmentChain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Which of the segments that some chains need exist, and their sizes. It looks at no others, and
 * takes 12 bytes for each. Fails with {@link OpsException}. Not thread-safe.
 */
final class StoredSegments {
  /** S3 lists so many names in one answer. */
  static final int PAGE = 1000;

  private static final int ABSENT = -1;

  private final BackupCatalog catalog;
  private final Map<String, Run> runs = new TreeMap<>();

  /** The wanted segments of one run, and any between them. */
  private static final class Run {
    long first = Long.MAX_VALUE;
    long end;
    boolean needsListing;
    int[] bytes = new int[0];
    long[] highest = new long[0];
  }

  private record Page(String run, long first, long end) {}

  StoredSegments(BackupCatalog catalog) {
    this.catalog = catalog;
  }

  static StoredSegments of(BackupCatalog catalog, SegmentChain chain) {
    StoredSegments stored = new StoredSegments(catalog);
    stored.want(chain);
    stored.load();
    return stored;
  }

  /** Only before {@link #load}. */
  void want(SegmentChain chain) {
    for (SegmentChain.Stretch stretch : chain.getStretchesList()) {
      Run run = runs.computeIfAbsent(stretch.getRun(), _ -> new Run());
      run.first = Math.min(run.first, stretch.getFirst());
      run.end = Math.max(run.end, stretch.getFirst() + stretch.getCount());
      run.needsListing |= stretch.getBytes() == 0;
    }
  }

  void load() {
    List<Page> pages = new ArrayList<>();
    List<ObjectStore.Range> ranges = new ArrayList<>();
    runs.forEach((id, run) -> {
      run.bytes = new int[Math.toIntExact(run.end - run.first)];
      run.highest = new long[run.bytes.length];
      Arrays.fill(run.bytes, ABSENT);
      if (run.needsListing) {
        ranges.add(SegmentId.range(id, run.first, run.end - 1));
      } else {
        for (long first = run.first; first < run.end; first += PAGE) {
          pages.add(new Page(id, first, Math.min(run.end, first + PAGE)));
        }
      }
    });
    new ParallelFetch(catalog.runtime())
        .forEach(
            pages,
            page -> find(catalog, page.run(), page.first(), page.end()),
            (page, found) -> found.forEach(this::note));
    scan(catalog, ranges, this::note);
  }

  /** The segments of a run from {@code first} to before {@code end} that have their usual names. */
  static List<SegmentId.Listed> find(BackupCatalog catalog, String run, long first, long end) {
    NavigableSet<String> names = new TreeSet<>();
    LongStream.range(first, end).forEach(number -> names.add(new SegmentId(run, number).name()));
    try {
      return catalog.store().find(SegmentId.FOLDER, names).stream()
          .flatMap(item -> SegmentId.Listed.of(item).stream())
          .toList();
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  static void scan(
      BackupCatalog catalog, List<ObjectStore.Range> ranges, Consumer<SegmentId.Listed> sink) {
    try {
      if (!ranges.isEmpty()) {
        catalog
            .store()
            .scan(SegmentId.FOLDER, ranges, item -> SegmentId.Listed.of(item).ifPresent(sink));
      }
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  private void note(SegmentId.Listed segment) {
    int index = indexOf(segment.id());
    if (index != ABSENT) {
      Run run = Objects.requireNonNull(runs.get(segment.id().run()));
      run.bytes[index] = (int) Math.min(segment.bytes(), Integer.MAX_VALUE);
      run.highest[index] = segment.highest();
    }
  }

  private int indexOf(SegmentId id) {
    Run run = runs.get(id.run());
    return run == null || id.number() < run.first || id.number() >= run.end
        ? ABSENT
        : (int) (id.number() - run.first);
  }

  Optional<SegmentId.Listed> get(SegmentId id) {
    int index = indexOf(id);
    Run run = runs.get(id.run());
    return run == null || index == ABSENT || run.bytes[index] == ABSENT
        ? Optional.empty()
        : Optional.of(new SegmentId.Listed(id, run.highest[index], run.bytes[index]));
  }

  /** All that are wanted, whether they exist or not. */
  List<SegmentId> wanted() {
    List<SegmentId> ids = new ArrayList<>();
    runs.forEach((id, run) ->
        LongStream.range(run.first, run.end).forEach(number -> ids.add(new SegmentId(id, number))));
    return ids;
  }

  /** Those of a chain, in their order. */
  List<SegmentId.Listed> along(SegmentChain chain) throws DamagedException {
    List<SegmentId.Listed> segments = new ArrayList<>();
    for (SegmentChain.Stretch stretch : chain.getStretchesList()) {
      segments.addAll(along(stretch));
    }
    return segments;
  }

  private List<SegmentId.Listed> along(SegmentChain.Stretch stretch) throws DamagedException {
    List<SegmentId.Listed> segments = new ArrayList<>();
    for (long i = 0; i < stretch.getCount(); i++) {
      var id = new SegmentId(stretch.getRun(), stretch.getFirst() + i);
      segments.add(get(id).orElseThrow(() -> missing(id)));
    }
    return segments;
  }

  /** Those of a chain that have one of these paths. */
  List<SegmentId.Listed> among(SegmentChain chain, Set<String> paths) throws DamagedException {
    return paths.isEmpty()
        ? List.of()
        : along(chain).stream().filter(segment -> paths.contains(segment.path())).toList();
  }

  /** Checks that no segment of a chain is missing or cut short. */
  void check(SegmentChain chain) throws DamagedException {
    for (SegmentChain.Stretch stretch : chain.getStretchesList()) {
      if (along(stretch).stream().mapToLong(SegmentId.Listed::bytes).sum() < stretch.getBytes()) {
        throw catalog.damaged(
            SegmentId.FOLDER + "/" + stretch.getRun() + "_*", "has an object that is cut short");
      }
    }
  }

  DamagedException missing(SegmentId id) {
    return catalog.damaged(id.pathPrefix() + "*", "is missing");
  }
}

package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.SegmentChain;
import io.silkkv.v1.WatchChange;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a segment of changes. No id is written twice, so followers that overlap do not disturb
 * each other.
 *
 * <pre>
 * name = run "_" number "_" highest      number: at least 8 digits
 * </pre>
 *
 * {@code highest} is 0, so that a segment is found without a listing. Release 0.4.0 wrote the
 * highest version of its changes there.
 */
record SegmentId(String run, long number) {
  static final String FOLDER = "changes";

  private static final Pattern NAME = Pattern.compile("([0-9a-f-]{36})_(\\d{1,18})_(\\d{1,18})");

  /** Numbers up to this one sort as their names do. */
  private static final long LAST_PADDED = 99_999_999;

  /** What a range delete takes of the heap beside its keys. */
  private static final long RANGE_OVERHEAD_BYTES = 200;

  /** A segment in a listing. */
  record Listed(SegmentId id, long highest, long bytes) {
    static Optional<Listed> of(ObjectStore.Item item) {
      return Optional.of(NAME.matcher(item.name()))
          .filter(Matcher::matches)
          .map(parts ->
              new Listed(
                  new SegmentId(parts.group(1), Long.parseLong(parts.group(2))),
                  Long.parseLong(parts.group(3)),
                  item.bytes()));
    }

    String path() {
      return id.pathPrefix() + highest;
    }
  }

  static Optional<SegmentId> parse(String name) {
    return Listed.of(new ObjectStore.Item(name, 0, Instant.EPOCH, false)).map(Listed::id);
  }

  /**
   * Has the names of a run's segments from {@code first} to {@code last}, and perhaps more of them.
   */
  static ObjectStore.Range range(String run, long first, long last) {
    return last > LAST_PADDED
        ? ObjectStore.Range.startingWith(run + "_")
        : new ObjectStore.Range(
            new SegmentId(run, first).namePrefix(),
            ObjectStore.Range.startingWith(new SegmentId(run, last).namePrefix()).last());
  }

  /** Has the names of a run's segments from {@code first} on, as long as those have 8 digits. */
  static ObjectStore.Range rangeFrom(String run, long first) {
    return range(run, Math.min(first, LAST_PADDED), LAST_PADDED);
  }

  /** Unless release 0.4.0 wrote it. */
  String name() {
    return namePrefix() + 0;
  }

  private String namePrefix() {
    return String.format(Locale.ROOT, "%s_%08d_", run, number);
  }

  String pathPrefix() {
    return FOLDER + "/" + namePrefix();
  }

  /**
   * A chain with this segment at its end.
   *
   * @param bytes its stored size; 0 if it does not have its usual {@link #name}
   */
  SegmentChain appendTo(SegmentChain chain, ChangeSegment content, long bytes) {
    SegmentChain.Builder longer = chain.toBuilder().setToToken(content.getToToken());
    int last = chain.getStretchesCount() - 1;
    if (last >= 0 && chain.getStretches(last).getRun().equals(run)) {
      SegmentChain.Stretch.Builder stretch = longer.getStretchesBuilder(last);
      stretch.setCount(number + 1 - stretch.getFirst()).setBytes(stretch.getBytes() + bytes);
    } else {
      longer.addStretchesBuilder().setRun(run).setFirst(number).setCount(1).setBytes(bytes);
    }
    if (!content.getIngestToken().isEmpty()) {
      longer.setIngestToken(content.getIngestToken());
    }
    long rangeBytes =
        content.getChangesList().stream()
            .filter(change -> change.getKind() == WatchChange.Kind.DELETE_RANGE)
            .mapToLong(change -> RANGE_OVERHEAD_BYTES + change.getSerializedSize())
            .sum();
    return longer.setRangeDeleteBytes(chain.getRangeDeleteBytes() + rangeBytes).build();
  }
}

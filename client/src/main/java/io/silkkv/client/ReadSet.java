package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The read set of a transaction's run, and the cache of what it has fetched. The first answer about
 * a key counts. Only what was read becomes a condition: a page may reach beyond the limit of its
 * scan, and have keys that the run has overwritten. Not thread-safe.
 */
final class ReadSet {
  /** Of the keys and values that the scans of one run keep in memory. */
  static final long MAX_SCANNED_BYTES = 64 << 20;

  private static final Stored ABSENT = new Stored(Optional.empty(), true);

  private final NavigableMap<ByteString, Stored> stored = new TreeMap<>(KeyOrder::compare);

  /** No two overlap. They stay apart, because sequences of different pages do not compare. */
  private final List<PageSpan> pageSpans = new ArrayList<>();

  /** All pages' spans: a key in them is absent unless it is {@link #stored}. */
  private final KeySpans fetched = new KeySpans();

  private final KeySpans fetchedWithValues = new KeySpans();
  private final Map<ByteString, Optional<KvEntry>> keysRead = new LinkedHashMap<>();
  private final KeySpans spansRead = new KeySpans();
  private long scannedBytes;

  /** The pages and single keys that were fetched. */
  private int answers;

  /** Whether a page may lack a commit that was before a write which it shows. */
  private boolean mayBeTorn;

  private record Stored(Optional<KvEntry> entry, boolean hasValue) {}

  /** What a page has covered, at a sequence of its shard. */
  private record PageSpan(KeySpan span, long sequence) {}

  /** Whether the key, with its value, needs no call. */
  boolean has(ByteString key) {
    Stored found = find(key);
    return found != null && found.hasValue();
  }

  void add(ByteString key, Optional<KvEntry> entry) {
    answers++;
    learn(key, new Stored(entry, true));
  }

  /** Takes the entries of a page that covers a span. */
  void add(KeySpan span, ScanPageOperation.Page page, boolean withValues) {
    answers++;
    mayBeTorn |= !page.oneMoment();
    long sequence = page.sequence().orElseThrow();
    for (KvEntry entry : page.entries()) {
      if (learn(ByteString.copyFrom(entry.key()), new Stored(Optional.of(entry), withValues))) {
        scannedBytes += entry.key().length + entry.value().length;
      }
    }
    fetched.gapsIn(span).forEach(gap -> pageSpans.add(new PageSpan(gap, sequence)));
    fetched.add(span);
    if (withValues) {
      fetchedWithValues.add(span);
    }
  }

  /** Keeps what is new, or adds the value to a known version. Returns whether it did. */
  private boolean learn(ByteString key, Stored answer) {
    Stored known = find(key);
    boolean adds =
        known == null
            || (!known.hasValue()
                && answer.hasValue()
                && known
                    .entry()
                    .map(KvEntry::version)
                    .equals(answer.entry().map(KvEntry::version)));
    if (adds) {
      stored.put(key, answer);
    }
    return adds;
  }

  private @Nullable Stored find(ByteString key) {
    Stored found = stored.get(key);
    return found == null && fetched.contains(key) ? ABSENT : found;
  }

  /** Reads a key that has been fetched, with its value if that is wanted. */
  Optional<KvEntry> read(ByteString key, boolean withValue) {
    Stored found = stored.getOrDefault(key, ABSENT);
    keysRead.putIfAbsent(key, found.entry());
    if (withValue && !found.hasValue()) {
      // Its condition cannot hold any more, so the run is repeated whatever it does with this.
      throw new ConcurrentModificationException(
          KeyText.show(key)
              + " has changed since this run saw it without its value: the transaction runs again");
    }
    return found.entry();
  }

  /** Reads that a fetched span has no further keys. */
  void read(KeySpan span) {
    spansRead.add(span);
  }

  /** Refuses to go on with a scan that has taken the run beyond its limits. */
  void checkLimits() {
    boolean tooMany = keysRead.size() > Limits.TRANSACTION_KEYS;
    if (tooMany || scannedBytes > MAX_SCANNED_BYTES) {
      throw new KvException.InvalidRequest(
          ErrorReason.BATCH_TOO_LARGE,
          "a transaction may scan or count "
              + (tooMany ? Limits.TRANSACTION_KEYS + " keys" : (MAX_SCANNED_BYTES >> 20) + " MiB")
              + ", and this one has come to more: give the scan a limit or a narrower range, or"
              + " use client.read if it writes nothing",
          "options",
          false);
    }
  }

  /** The keys that are known to be present, and some that are known to be absent. */
  NavigableMap<ByteString, ?> stored() {
    return stored;
  }

  KeySpans fetched(boolean withValues) {
    return withValues ? fetchedWithValues : fetched;
  }

  Map<ByteString, Optional<KvEntry>> keysRead() {
    return keysRead;
  }

  boolean hasScanned() {
    return !pageSpans.isEmpty();
  }

  /** Whether all that was read is known to have been true together. */
  boolean isOneMoment() {
    return hasScanned() ? answers == 1 && !mayBeTorn : keysRead.size() <= 1;
  }

  /** Adds the conditions that hold exactly if all that was read is unchanged. */
  void guard(KvBatch batch) {
    keysRead.forEach((key, found) ->
        found.ifPresentOrElse(
            entry -> batch.ifVersion(key.toByteArray(), entry.version()),
            () -> batch.ifAbsent(key.toByteArray())));
    for (PageSpan stretch : pageSpans) {
      spansRead.within(stretch.span()).forEach(span -> batch.ifNoneNewer(span, stretch.sequence()));
    }
  }
}

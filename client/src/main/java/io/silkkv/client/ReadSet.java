package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The read set of a transaction's run, and the cache of what it has fetched. All of it is of one
 * moment. Only what was read becomes a condition: a page may reach beyond the limit of its scan,
 * and have keys that the run has overwritten. Not thread-safe.
 */
final class ReadSet {
  /** Of the keys and values that the scans of one run keep in memory. */
  static final long MAX_SCANNED_BYTES = 64 << 20;

  /** Of those that its gets keep. Further ones are fetched each time. */
  private static final long MAX_CACHED_BYTES = 16 << 20;

  /** What a cached entry takes beside its key and value. */
  private static final int ENTRY_BYTES = 200;

  private static final long NO_VERSION = -1;
  private static final Stored ABSENT = new Stored(Optional.empty(), true);

  private final NavigableMap<ByteString, Stored> stored = new TreeMap<>(KeyOrder::compare);

  /** No two overlap. They stay apart, because sequences of different pages do not compare. */
  private final List<PageSpan> pageSpans = new ArrayList<>();

  /** All pages' spans: a key in them is absent unless it is {@link #stored}. */
  private final KeySpans fetched = new KeySpans();

  private final KeySpans fetchedWithValues = new KeySpans();

  /** With their versions; {@link #NO_VERSION} for an absent key. */
  private final Map<ByteString, Long> keysRead = new LinkedHashMap<>();

  private final KeySpans spansRead = new KeySpans();
  private long scannedBytes;
  private long cachedBytes;

  /** What its conditions count against the limit of a batch, about. */
  private long bytes;

  private record Stored(Optional<KvEntry> entry, boolean hasValue) {}

  /** What a page has covered, at a sequence of its shard. */
  private record PageSpan(KeySpan span, long sequence) {}

  /** Whether the key, with its value, needs no call. */
  boolean has(ByteString key) {
    Stored found = find(key);
    return found != null && found.hasValue();
  }

  void add(ByteString key, Optional<KvEntry> entry) {
    long size =
        ENTRY_BYTES + (long) key.size() + entry.map(found -> found.value().length).orElse(0);
    if (cachedBytes < MAX_CACHED_BYTES && learn(key, new Stored(entry, true))) {
      cachedBytes += size;
    }
  }

  /** Takes the entries of a page that covers a span. */
  void add(KeySpan span, ScanPageOperation.Page page, boolean withValues) {
    long sequence = page.sequence().orElseThrow();
    for (KvEntry entry : page.entries()) {
      if (learn(ByteString.copyFrom(entry.key()), new Stored(Optional.of(entry), withValues))) {
        scannedBytes += entry.key().length + entry.value().length;
      }
    }
    for (KeySpan gap : fetched.gapsIn(span)) {
      pageSpans.add(new PageSpan(gap, sequence));
      bytes += Limits.ITEM_BYTES + (long) gap.start().size() + gap.wireEnd().size();
    }
    fetched.add(span);
    if (withValues) {
      fetchedWithValues.add(span);
    }
  }

  /** Keeps what is new, or adds the value to a known key. Returns whether it did. */
  private boolean learn(ByteString key, Stored answer) {
    Stored known = find(key);
    boolean adds = known == null || (!known.hasValue() && answer.hasValue());
    if (adds) {
      stored.put(key, answer);
    }
    return adds;
  }

  private @Nullable Stored find(ByteString key) {
    Stored found = stored.get(key);
    return found == null && fetched.contains(key) ? ABSENT : found;
  }

  /**
   * The entry of a key that has been fetched. It may lack its value, unless {@link #has} says so.
   */
  Optional<KvEntry> cached(ByteString key) {
    return stored.getOrDefault(key, ABSENT).entry();
  }

  /** Makes the commit depend on a key. */
  void read(ByteString key, Optional<KvEntry> entry) {
    if (keysRead.putIfAbsent(key, entry.map(KvEntry::version).orElse(NO_VERSION)) == null) {
      bytes += Limits.ITEM_BYTES + (long) key.size();
    }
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

  /** About how many conditions it makes. */
  int items() {
    return keysRead.size() + pageSpans.size();
  }

  long bytes() {
    return bytes;
  }

  /** Adds the conditions that hold exactly if all that was read is unchanged. */
  void guard(KvBatch batch) {
    keysRead.forEach((key, version) -> {
      if (version == NO_VERSION) {
        batch.ifAbsent(key.toByteArray());
      } else {
        batch.ifVersion(key.toByteArray(), version);
      }
    });
    for (PageSpan stretch : pageSpans) {
      spansRead.within(stretch.span()).forEach(span -> batch.ifNoneNewer(span, stretch.sequence()));
    }
  }
}

package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a transaction's run: the stored keys, under the writes that the run made before the
 * scan began. It makes no calls, but says which page it lacks. Guarded by its {@link
 * TransactionState}.
 */
final class TransactionScan {
  private final ScanOptions options;
  private final boolean reverse;
  private final boolean withValues;
  private final ReadSet reads;
  private final KeySpan whole;
  private final List<KvEntry> entries = new ArrayList<>();
  private WriteSet writes;
  private KeySpan rest;

  TransactionScan(ScanOptions options, ReadSet reads, WriteSet writes) {
    Requests.check(options);
    this.options = options;
    this.reverse = options.isReverse();
    this.withValues = !options.isKeysOnly();
    this.reads = reads;
    this.whole = KeySpan.of(options.start(), options.end());
    this.rest = whole;
    this.writes = writes;
  }

  /** Must be called before the run writes again, unless the scan has ended. */
  void ignoreLaterWrites() {
    writes = writes.copy(whole);
  }

  /** All entries, once {@link #advance} lacks no page. */
  List<KvEntry> entries() {
    return entries;
  }

  /**
   * Goes on as far as the run knows the keys.
   *
   * @return the scan whose first page it needs next; null at its end
   */
  @Nullable ScanOptions advance() {
    pass(writes.vacant().head(rest, reverse));
    while (!rest.isEmpty() && !isFull()) {
      KeySpan known = reads.fetched(withValues).head(rest, reverse);
      known = known.isEmpty() ? writes.overwrittenHead(rest, reverse) : known;
      if (known.isEmpty()) {
        return lacking();
      }
      int earlier = entries.size();
      KeySpan taken = take(known);
      // With the run's own keys in it, or each would cut the range in two.
      reads.read(taken);
      writes
          .vacant()
          .add(
              entries.size() == earlier
                  ? taken
                  : taken.before(ByteString.copyFrom(entries.get(earlier).key()), reverse));
      pass(known);
    }
    return null;
  }

  private void pass(KeySpan head) {
    rest = rest.beyond(reverse ? head.start() : head.end(), reverse);
  }

  private ScanOptions lacking() {
    reads.checkLimits();
    // A page with a limit must allow for stored keys that the run has deleted one by one.
    long left = options.limit() - entries.size();
    ScanOptions page =
        ScanOptions.all()
            .from(rest.start().toByteArray())
            .to(rest.wireEnd().toByteArray())
            .limit(
                options.limit() == 0
                    ? 0
                    : Math.min(left, Integer.MAX_VALUE) + writes.deletes(whole))
            .pageBytes(options.pageBytes());
    page = withValues ? page : page.keysOnly();
    return reverse ? page.reversed() : page;
  }

  /** Takes the page that {@link #advance} asked for. */
  void add(ScanOptions asked, ScanPageOperation.Page page) {
    if (page.sequence().isEmpty()) {
      throw new KvException.InvalidRequest(
          ErrorReason.UNSUPPORTED,
          "this cluster cannot check the scans of a transaction: keep engine.key-versions on",
          "options",
          false);
    }
    List<KvEntry> found = page.entries();
    ScanPageOperation.Range next = page.next();
    KeySpan covered = rest;
    if (asked.limit() != 0 && found.size() >= asked.limit()) {
      covered = rest.through(ByteString.copyFrom(found.getLast().key()), reverse);
    } else if (next != null) {
      KeySpan left = KeySpan.of(next.start(), next.end());
      covered = rest.upTo(reverse ? left.end() : left.start(), reverse);
    }
    reads.add(covered, page, withValues);
  }

  /** Takes the entries of a known span, and returns the part that it passed before the limit. */
  private KeySpan take(KeySpan span) {
    Iterator<ByteString> storedKeys = keys(span, reads.stored());
    Iterator<ByteString> ownKeys = keys(span, writes.changes());
    ByteString stored = next(storedKeys);
    ByteString own = next(ownKeys);
    for (ByteString key = first(stored, own); key != null; key = first(stored, own)) {
      stored = key.equals(stored) ? next(storedKeys) : stored;
      own = key.equals(own) ? next(ownKeys) : own;
      entry(key).map(entry -> withValues ? entry : withoutValue(entry)).ifPresent(entries::add);
      reads.checkLimits();
      if (isFull()) {
        return span.through(key, reverse);
      }
    }
    return span;
  }

  private Optional<KvEntry> entry(ByteString key) {
    WriteSet.Change change = writes.of(key);
    if (change.overwrites()) {
      return change.apply(Optional.empty(), withValues);
    }
    Optional<KvEntry> stored = reads.cached(key);
    reads.read(key, stored);
    return change.apply(stored, withValues);
  }

  private boolean isFull() {
    return options.limit() != 0 && entries.size() >= options.limit();
  }

  private Iterator<ByteString> keys(KeySpan span, NavigableMap<ByteString, ?> all) {
    return (reverse ? span.in(all).descendingKeySet() : span.in(all).keySet()).iterator();
  }

  private @Nullable ByteString first(@Nullable ByteString left, @Nullable ByteString right) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return (KeyOrder.compare(left, right) < 0) == reverse ? right : left;
  }

  private static @Nullable ByteString next(Iterator<ByteString> keys) {
    return keys.hasNext() ? keys.next() : null;
  }

  private static KvEntry withoutValue(KvEntry entry) {
    long millisLeft = entry.timeLeft().map(Duration::toMillis).orElse(0L);
    return new KvEntry(entry.key(), new byte[0], entry.version(), millisLeft);
  }
}

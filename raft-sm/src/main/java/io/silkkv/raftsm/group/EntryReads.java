package io.silkkv.raftsm.group;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.KeyMetadata;
import io.silkkv.raftsm.apply.Lookup;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The uncached lookups of one log entry. Several threads share them, and each is made once. Their
 * results are dropped; only the blocks stay, in the cache. Thread-safe.
 */
final class EntryReads {
  private static final Logger LOG = LoggerFactory.getLogger(EntryReads.class);

  /** As much as an entry may touch. A few bytes of log can name gigabytes of values. */
  private static final long MAX_VALUE_BYTES = 4 << 20;

  private final List<Lookup> lookups;
  private final AtomicInteger taken = new AtomicInteger();
  private final CountDownLatch unfinished;
  private final AtomicLong valueBytes = new AtomicLong();
  private final AtomicLong valueBytesOfGroup;

  /**
   * @param valueBytesOfGroup counts the values that were fetched for entries yet to be applied
   */
  EntryReads(List<Lookup> lookups, AtomicLong valueBytesOfGroup) {
    this.lookups = lookups;
    this.unfinished = new CountDownLatch(lookups.size());
    this.valueBytesOfGroup = valueBytesOfGroup;
  }

  List<Lookup> lookups() {
    return lookups;
  }

  int size() {
    return lookups.size();
  }

  /** Never waits. */
  void begin(ApplyReadAhead.Readers readers) {
    try {
      for (int i = Math.min(size(), readers.threads()); i > 0; i--) {
        readers.pool().execute(this::work);
      }
    } catch (RejectedExecutionException full) {
      LOG.debug("lookups are left to the thread that applies", full);
    }
  }

  /**
   * Makes the lookups that nobody has begun, and waits for the others. So it never waits for a busy
   * pool, and apply does not repeat a read that is in flight.
   */
  void finish() {
    work();
    try {
      unfinished.await();
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
    valueBytesOfGroup.addAndGet(-valueBytes.get());
  }

  private void work() {
    for (int i = taken.getAndIncrement(); i < size(); i = taken.getAndIncrement()) {
      try {
        read(lookups.get(i));
      } catch (EngineException unreadable) {
        LOG.debug("apply will hit this fault again, if it needs the key", unreadable);
      } finally {
        unfinished.countDown();
      }
    }
  }

  private void read(Lookup lookup) {
    KeyMetadata found = lookup.engine().metadata(lookup.key());
    int bytes = found == null ? 0 : found.valueBytes();
    if (bytes > 0 && bytes <= lookup.maxValueBytes()) {
      valueBytes.addAndGet(bytes);
      if (valueBytesOfGroup.addAndGet(bytes) <= MAX_VALUE_BYTES) {
        var _ = lookup.engine().stored(lookup.key());
      }
    }
  }
}

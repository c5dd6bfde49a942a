package io.silkkv.raftsm.group;

import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.Probe;
import io.silkkv.raftsm.apply.Lookup;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings what committed entries will look up into the block cache, with many reads at once. Apply
 * reads one key after another, so without this a follower falls behind a leader that prefetches in
 * parallel. The leader needs it too, for the entries that no call has prefetched, and for blocks
 * that were evicted since. Only an entry that misses the cache makes it wake a thread, or decode
 * later entries.
 *
 * <p>Confined to the thread that applies, which must hold no lock of the group or its stores.
 */
public final class ApplyReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyReadAhead.class);

  /** Enough to keep the readers busy. Blocks that come much earlier may be evicted unused. */
  private static final int LOOKUPS_PER_READER = 8;

  // The most log that is decoded ahead.
  private static final int MAX_ENTRIES = 1_024;
  private static final long MAX_ENTRY_BYTES = 1 << 20;

  /** A probe copies the value that it finds. After so much, an entry's keys count as uncached. */
  private static final long MAX_PROBED_BYTES = 256 << 10;

  /** A probe costs as much as a cached lookup, so after this many hits in a row it only samples. */
  private static final int HITS_BEFORE_SAMPLING = 1_024;

  /** A prime, so that a repeated pattern of keys seldom hides its uncached ones. */
  private static final int SAMPLE_ONE_IN = 17;

  /** The threads that read for all groups of a node. */
  public record Readers(Executor pool, int threads) {
    /** The thread that applies reads alone. */
    public static final Readers NONE = new Readers(Runnable::run, 0);
  }

  private record Planned(long index, long bytes, EntryReads reads) {}

  private final ShardStores.Claims stores;
  private final LogTail log;
  private final Readers readers;
  private final AtomicLong valueBytes = new AtomicLong();

  /** Consecutive entries. */
  private final Deque<Planned> window = new ArrayDeque<>();

  // Sums over the window.
  private long windowLookups;
  private long windowBytes;

  private long lookupsSinceMiss;

  ApplyReadAhead(ShardStores.Claims stores, LogTail log, Readers readers) {
    this.stores = stores;
    this.log = log;
    this.readers = readers;
  }

  /**
   * Returns when the reads for an entry are done. Those for later entries go on.
   *
   * @param committed the last entry that may be read from the log
   */
  void before(LogEntry entry, long index, ShardSet shardSet, LongSupplier committed) {
    finishUpTo(index - 1);
    if (window.isEmpty() && readers.threads > 0) {
      List<Lookup> cold = uncached(entry, index, shardSet);
      // A lone read is no faster on another thread.
      if (cold.size() > 1 || (cold.size() == 1 && committed.getAsLong() > index)) {
        plan(entry, index, cold);
      }
    }
    if (windowLookups > 0) {
      extend(shardSet, committed.getAsLong());
    }
    Planned due = window.peekFirst();
    finishUpTo(index);
    if (due != null && wereEvicted(due.reads.lookups())) {
      // The cache keeps a block for longer if it is read again soon after its eviction.
      var again = new EntryReads(uncached(entry, index, shardSet), valueBytes);
      again.begin(readers);
      again.finish();
    }
  }

  /** Whether the reads of a large entry have pushed each other out of the cache, by a sample. */
  private static boolean wereEvicted(List<Lookup> lookups) {
    try {
      for (int i = 0; i + SAMPLE_ONE_IN <= lookups.size(); i += SAMPLE_ONE_IN) {
        if (lookups.get(i).engine().probe(lookups.get(i).key()) instanceof Probe.Unknown) {
          return true;
        }
      }
    } catch (EngineException unreadable) {
      LOG.debug("apply will hit this fault again, if it needs the key", unreadable);
    }
    return false;
  }

  private void extend(ShardSet shardSet, long committed) {
    try {
      for (long next = window.getLast().index + 1; next <= committed && hasRoom(); next++) {
        LogEntry entry = log.entry(next).content();
        plan(entry, next, uncached(entry, next, shardSet));
      }
    } catch (IOException | EntryFormatException unreadable) {
      LOG.debug("group {}: cannot read ahead in its log", shardSet.group(), unreadable);
    }
  }

  private boolean hasRoom() {
    return windowLookups < (long) LOOKUPS_PER_READER * readers.threads
        && window.size() < MAX_ENTRIES
        && windowBytes < MAX_ENTRY_BYTES;
  }

  private void plan(LogEntry entry, long index, List<Lookup> lookups) {
    long bytes =
        commands(entry).stream().mapToLong(each -> EntryCodec.encodedBytes(each.command())).sum();
    var reads = new EntryReads(lookups, valueBytes);
    window.add(new Planned(index, bytes, reads));
    windowLookups += reads.size();
    windowBytes += bytes;
    reads.begin(readers);
  }

  private void finishUpTo(long index) {
    while (!window.isEmpty() && window.getFirst().index <= index) {
      Planned first = window.removeFirst();
      windowLookups -= first.reads.size();
      windowBytes -= first.bytes;
      first.reads.finish();
    }
  }

  private List<Lookup> uncached(LogEntry entry, long index, ShardSet shardSet) {
    List<Lookup> cold = new ArrayList<>();
    long probedBytes = 0;
    for (RoutedCommand each : commands(entry)) {
      ShardSetEntry listed = Lookup.anyIn(each.command()) ? shardSet.served(each.shardId()) : null;
      ReplicaStore store = listed == null ? null : stores.find(each.shardId());
      if (listed == null || store == null || !willApply(store, listed, index)) {
        continue;
      }
      try {
        for (Lookup lookup : store.lookupsOf(each.command())) {
          if (++lookupsSinceMiss > HITS_BEFORE_SAMPLING && lookupsSinceMiss % SAMPLE_ONE_IN != 0) {
            continue;
          }
          Probe probe =
              probedBytes < MAX_PROBED_BYTES
                  ? lookup.engine().probe(lookup.key())
                  : new Probe.Unknown();
          if (probe instanceof Probe.Found found) {
            probedBytes += found.value().value().length();
          } else if (probe instanceof Probe.Unknown) {
            cold.add(lookup);
            lookupsSinceMiss = 0;
          }
        }
      } catch (EngineException unreadable) {
        LOG.debug("shard {}: cannot read ahead", each.shardId(), unreadable);
      }
    }
    return cold;
  }

  /** A store passes over the steps that it has already, and over all after one that it missed. */
  private static boolean willApply(ReplicaStore store, ShardSetEntry listed, long index) {
    return store.reaches(listed.last().index()) && !store.reaches(index + listed.offset().index());
  }

  private static List<RoutedCommand> commands(LogEntry entry) {
    return entry instanceof LogEntry.Commands commands ? commands.commands() : List.of();
  }
}

package io.silkkv.raftsm.ratis.transport;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Evicts the entries that no member needs from the cache of a log's open segment. Ratis would keep
 * them until two more segments have begun, so garbage collections would copy each entry twice. If
 * an evicted entry is read after all, Ratis loads its segment from the file. One thread ticks.
 */
public final class CachedEntries {
  /** An entry stays for one or two such periods: a handover may replay the newest entries. */
  private static final int PERIOD_TICKS = 10;

  private final RaftServer.Division division;
  private final Object cache;
  private int ticks;

  /** Entries up to this index are never evicted again, so that a reader loads their file once. */
  private long evicted = -1;

  /** The last entry that no member needed a period ago. */
  private long due = -1;

  public CachedEntries(RaftServer.Division division) {
    this.division = division;
    this.cache = RatisMember.LOG_CACHE.get(division.getRaftLog());
  }

  /** An entry of the open segment; null unless it is cached. Takes no lock, and reads no file. */
  @Nullable LogEntryProto find(long term, long index) {
    Object segment = RatisMember.OPEN_SEGMENT.get(cache);
    return segment == null
        ? null
        : (LogEntryProto)
            ((Map<?, ?>) RatisMember.CACHED_ENTRIES.get(segment))
                .get(TermIndex.valueOf(term, index));
  }

  /** Call it every 100 ms, except while a replay is expected. Never waits. */
  public void tick() {
    ticks = (ticks + 1) % PERIOD_TICKS;
    if (ticks != 0) {
      return;
    }
    Object segment = RatisMember.OPEN_SEGMENT.get(cache);
    if (segment != null && due > evicted) {
      evictFrom(segment);
      evicted = due;
    }
    long done =
        Math.min(division.getInfo().getLastAppliedIndex(), division.getRaftLog().getFlushIndex());
    if (done > due) {
      due = Math.min(done, committedByAll());
    }
  }

  /** A follower counts the others too, because it may lead when one of them returns. */
  private long committedByAll() {
    Collection<CommitInfoProto> known = division.getCommitInfos();
    return known.size() < division.getRaftConf().getAllPeers().size()
        ? -1
        : known.stream().mapToLong(CommitInfoProto::getCommitIndex).min().orElse(-1);
  }

  private void evictFrom(Object segment) {
    Map<?, ?> entries = (Map<?, ?>) RatisMember.CACHED_ENTRIES.get(segment);
    AtomicLong bytes = (AtomicLong) RatisMember.CACHED_BYTES.get(segment);
    entries.forEach((key, value) -> {
      LogEntryProto entry = (LogEntryProto) value;
      if (entry.getIndex() > evicted && entry.getIndex() <= due && entries.remove(key, value)) {
        // As Ratis counts it: with its length and its checksum.
        bytes.addAndGet(-CodedOutputStream.computeMessageSizeNoTag(entry) - 4L);
      }
    });
  }
}

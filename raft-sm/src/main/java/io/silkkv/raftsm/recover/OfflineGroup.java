package io.silkkv.raftsm.recover;

import io.silkkv.engine.api.LogPosition;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.group.ApplyReadAhead;
import io.silkkv.raftsm.group.GroupListener;
import io.silkkv.raftsm.group.GroupState;
import io.silkkv.raftsm.group.LogTail;
import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.group.ShardSetEntry;
import io.silkkv.raftsm.group.StartingShardSet;
import io.silkkv.raftsm.ratis.log.LogCheck;
import io.silkkv.raftsm.ratis.log.Segment;
import io.silkkv.raftsm.ratis.log.StoredLog;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.v1.ShardCopy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Applies a group's whole log to the scratch copy. A replica does not know how much of its log was
 * committed, and the leader may have acknowledged all of it. Not thread-safe.
 */
final class OfflineGroup implements GroupListener, LogTail {
  private final long number;
  private final StoredLog log;
  private final long firstIndex;
  private final boolean damaged;
  private final GroupState state;

  /** New shards of a solo group: their own groups may not exist yet. */
  private final Set<Long> splitOff = new HashSet<>();

  /** By shard, for all groups: the version of the first table that was given up. */
  private final Map<Long, Long> missingTables;

  /** The entry that was handed out last, and how many tables were given up before it. */
  private LogEntry offered = new LogEntry.Blank();

  private int givenUp;
  private long writtenMillis;

  OfflineGroup(
      RecoveryFiles disk, UUID id, ShardStores.Claims stores, Map<Long, Long> missingTables)
      throws IOException {
    this.missingTables = missingTables;
    Path directory = disk.log(id).path();
    number = id.getLeastSignificantBits();
    log = new StoredLog(number, disk.files(), directory);
    firstIndex = Segment.firstIndex(disk.files(), directory);
    StartingShardSet start = StartingShardSet.read(disk.scratchShardSet(id), stores);
    long flushed = start.shardSet().index();
    LogCheck check = LogCheck.of(disk.files(), directory, flushed);
    damaged =
        check.state() == LogCheck.State.DAMAGED
            || firstIndex > flushed + 1
            || disk.log(id).isBlank();
    if (!start.lostShards().isEmpty()
        && firstIndex == 0
        && check.state() != LogCheck.State.FLUSHED
        && check.lastIndex() >= flushed) {
      start = start.fromTheBeginning();
    }
    stores.giveUpTables(Long.MAX_VALUE);
    state =
        new GroupState(
            start,
            start.shardSet().index(),
            this,
            this,
            new GroupState.Setup(
                Long.MAX_VALUE,
                () -> Long.MAX_VALUE,
                Runnable::run,
                snapshot -> {},
                ApplyReadAhead.Readers.NONE,
                () -> 0));
  }

  /** Those behind the snapshot. Each proves where a release in another group was committed. */
  List<ShardSetChange.Adopt> adoptions() throws IOException {
    List<ShardSetChange.Adopt> found = new ArrayList<>();
    long index = state.shardSet().index();
    for (Entry entry = log.entry(++index); entry != null; entry = log.entry(++index)) {
      if (entry.content() instanceof LogEntry.Change change
          && change.change() instanceof ShardSetChange.Adopt adopt) {
        found.add(adopt);
      }
    }
    log.forget();
    return found;
  }

  void applyAll(KnownRanges ranges, List<ShardSetChange.Adopt> adoptions) throws IOException {
    for (long index = firstIndex; index <= state.shardSet().index() + 1; index++) {
      Entry entry = log.entry(index);
      if (entry == null) {
        continue;
      }
      if (index > state.shardSet().index()) {
        Position at = new Position(entry.term(), index);
        if (isOverruled(at) || adoptions.stream().anyMatch(adopt -> isOverruled(at, adopt))) {
          break;
        }
        offer(entry.content());
        var _ = state.apply(entry.content(), at, 0, true);
      }
      ranges.learn(entry.content());
      if (entry.content() instanceof LogEntry.Commands commands) {
        writtenMillis = commands.leaderMillis();
      }
    }
    offer(new LogEntry.Blank());
    log.forget();
  }

  /** Whether a later leader had released a shard by this entry's index. */
  private boolean isOverruled(Position entry, ShardSetChange.Adopt adopt) {
    ShardSetEntry listed = state.shardSet().served(adopt.shardId());
    return listed != null
        && entry.index() + listed.offset().index() >= adopt.index()
        && entry.term() + listed.offset().term() < adopt.term();
  }

  /** Whether a checkpoint of a later leader arrived before this entry was cut off. */
  private boolean isOverruled(Position entry) {
    for (ShardSetEntry listed : state.shardSet().entries()) {
      LogPosition has = state.stores().get(listed.shardId()).applied();
      if (!listed.released()
          && has.index() < entry.index() + listed.offset().index()
          && has.term() > entry.term() + listed.offset().term()) {
        return true;
      }
    }
    return entry.term() < state.shardSet().position().term();
  }

  /** Offers stores the steps for which another group had to come first. */
  void catchUp() {
    state.tick(() -> false);
    offer(new LogEntry.Blank());
    log.forget();
  }

  /**
   * An entry is about to be applied, so the one before has been: notes which shards lack a table
   * now.
   */
  private void offer(LogEntry next) {
    ShardSetChange change = offered instanceof LogEntry.Change changing ? changing.change() : null;
    if (offered instanceof LogEntry.Ingestion ingestion
        && state.stores().tablesGivenUp() > givenUp) {
      missingTables.putIfAbsent(
          ingestion.shardId(), state.stores().get(ingestion.shardId()).applied().sequence());
    } else if (change instanceof ShardSetChange.SplitShard divide) {
      inherit(divide.shardId(), divide.split().newShardId());
    } else if (change instanceof ShardSetChange.Merge merge) {
      inherit(merge.left(), merge.newShardId());
      inherit(merge.right(), merge.newShardId());
    }
    offered = next;
    givenUp = state.stores().tablesGivenUp();
  }

  private void inherit(long parent, long child) {
    Long table = missingTables.get(parent);
    if (table != null) {
      missingTables.merge(child, table, Math::min);
    }
  }

  /** Notes how far a copy reaches, if it has all of this log. */
  void noteReach(ShardCopy.Builder copy) {
    ShardSetEntry listed = state.shardSet().served(copy.getShardId());
    Position end = state.shardSet().position();
    if (listed != null && end.index() >= 0 && listed.last().index() == copy.getClock().getIndex()) {
      copy.setClock(
          position(end.term() + listed.offset().term(), end.index() + listed.offset().index()));
    } else if (!splitOff.contains(copy.getShardId())) {
      return;
    }
    copy.setGroup(number)
        .setLogEnd(position(end.term(), end.index()))
        .setWrittenMillis(writtenMillis);
  }

  static ShardCopy.Position position(long term, long index) {
    return ShardCopy.Position.newBuilder().setTerm(term).setIndex(index).build();
  }

  /** What this replica had and cannot give. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (damaged) {
      warnings.add(
          "the log of group "
              + number
              + " is damaged or missing after entry "
              + state.shardSet().index());
    }
    if (state.stores().tablesGivenUp() > 0) {
      warnings.add(
          "group "
              + number
              + " lacks "
              + state.stores().tablesGivenUp()
              + " ingested SST files; repeat the last ingest or restore");
    }
    state.shardSet().entries().stream()
        .filter(listed -> !state.isUpToDate(listed))
        .map(ShardSetEntry::shardId)
        .sorted()
        .forEach(shardId ->
            warnings.add(
                "shard "
                    + shardId
                    + " has damaged or missing files, so its logged writes after version "
                    + state.stores().get(shardId).applied().sequence()
                    + " cannot be applied"));
    return warnings;
  }

  @Override
  public Entry entry(long index) throws IOException {
    Entry entry = log.entry(index);
    if (entry == null) {
      throw new IOException("entry " + index + " of group " + number + " cannot be read");
    }
    offer(entry.content());
    return entry;
  }

  @Override
  public void changed(String how) {}

  @Override
  public void split(long shardId, long newShardId) {
    if (!state.shardSet().founded()) {
      splitOff.add(newShardId);
    }
  }

  @Override
  public void failed(String what, Throwable cause) {
    throw new UncheckedIOException(new IOException(what + ": " + cause.getMessage(), cause));
  }
}

package io.silkkv.raftsm.group;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.EntryCodec;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.RoutedCommand;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.ShardSetChange;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.shard.NewShards;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.ShardStores;
import io.silkkv.router.VersionFloor;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Moves a shard set through the log, and offers each shard its steps. A store that cannot take one
 * is left behind; the others go on. A store moves before its shard set entry, so that readers never
 * find it behind by mistake. Not thread-safe.
 */
final class EntryApplier {
  private static final CommandResult MOVED = new CommandResult.Moved();
  private static final CommandResult DONE = new CommandResult.Applied(0);

  private final ShardSet shardSet;
  private final ShardStores.Claims stores;
  private final Map<Long, ReplicaStore> earlyChildren;
  private final Owner owner;

  /** Who runs an applier. */
  interface Owner {
    /** A store did not take a step. It can once it reaches an index. */
    void missed(long shardId, long needs);

    /** The disk had no space for the merge that makes a shard. */
    void lacksSpace(long shardId);

    /** Whether nobody waits, so that tables may be rewritten. */
    boolean hasTime();

    /** A new shard has its data on this node. */
    void split(long shardId, long newShardId);

    /** No snapshot may reach this log index before the flush has ended. */
    void keepLog(long index, CompletableFuture<?> flush);
  }

  /**
   * @param earlyChildren by the id of the parent, whose steps they are offered until its next split
   */
  EntryApplier(
      ShardSet shardSet,
      ShardStores.Claims stores,
      Map<Long, ReplicaStore> earlyChildren,
      Owner owner) {
    this.shardSet = shardSet;
    this.stores = stores;
    this.earlyChildren = earlyChildren;
    this.owner = owner;
  }

  /**
   * Applies the entry that follows the shard set.
   *
   * @param loggedBytes its size, when it is to be counted as written; else 0
   * @return a result for each command, or one for the entry: {@code Moved} for what the shard set
   *     refuses, null where a store did not take its step now
   */
  List<@Nullable CommandResult> apply(LogEntry entry, Position at, long loggedBytes)
      throws IOException {
    List<@Nullable CommandResult> results = Collections.emptyList();
    if (entry instanceof LogEntry.Blank) {
      // Each term begins with one.
      LossTerms.leapBetween(shardSet.position().term(), at.term())
          .ifPresent(time -> leapAll(time, at));
    } else if (entry instanceof LogEntry.Commands commands) {
      results = commands(commands, at, loggedBytes);
    } else if (entry instanceof LogEntry.SoloSplit split) {
      results = Collections.singletonList(shardSet.founded() ? MOVED : soloSplit(split, at));
    } else if (entry instanceof LogEntry.Ingestion ingestion) {
      results = Collections.singletonList(ingest(ingestion, at));
    } else if (entry instanceof LogEntry.Change change) {
      boolean accepted = shardSet.accepts(change.mapVersion(), change.change());
      if (accepted) {
        change(change, at);
        shardSet.changed(change.mapVersion(), at.index());
      }
      results = Collections.singletonList(accepted ? DONE : MOVED);
    }
    if (!shardSet.founded() && listed(shardSet.group()).last().index() < at.index()) {
      skip(listed(shardSet.group()), at);
    }
    shardSet.passed(at);
    return results;
  }

  /** A loss was accepted: clients may have seen versions that no shard knows any more. */
  private void leapAll(Instant time, Position at) {
    for (ShardSetEntry listed : List.copyOf(shardSet.entries())) {
      if (!listed.released()) {
        leap(listed, at, known -> VersionFloor.above(known, time));
      }
    }
  }

  /**
   * The first step of a shard that comes after a loss. The lost log may have had it come before,
   * and take writes.
   */
  private void enterAfterLoss(ShardSetEntry listed, Position at, Instant time) {
    leap(listed, at, known -> Math.max(known, VersionFloor.at(time)));
  }

  private void leap(ShardSetEntry listed, Position at, LongUnaryOperator sequence) {
    stores.get(listed.shardId()).steps().leap(listed.step(at), sequence);
    ReplicaStore child = earlyChildren.get(listed.shardId());
    if (child != null) {
      child.steps().leap(listed.step(at).mirror(), sequence);
    }
    passed(listed, at);
  }

  private List<@Nullable CommandResult> commands(
      LogEntry.Commands entry, Position at, long loggedBytes) {
    Map<Long, List<Command>> parts = new HashMap<>();
    if (!shardSet.founded()) {
      // Also an empty entry moves the sessions' clock, which the replay of an old log relies on.
      parts.put(shardSet.group(), new ArrayList<>());
    }
    for (RoutedCommand each : entry.commands()) {
      parts.computeIfAbsent(each.shardId(), id -> new ArrayList<>()).add(each.command());
    }
    Map<Long, Iterator<CommandResult>> outcomes = new HashMap<>();
    parts.forEach((shardId, commands) -> {
      ShardSetEntry listed = shardSet.served(shardId);
      List<CommandResult> outcome;
      if (listed == null) {
        outcome = Collections.nCopies(commands.size(), MOVED);
      } else {
        outcome =
            offer(listed, new ShardEntry(entry.leaderMillis(), entry.sessionBytes(), commands), at);
        boolean all = parts.size() == 1 || loggedBytes == 0;
        stores.get(shardId).loggedBytes().addAndGet(all ? loggedBytes : bytes(commands));
      }
      if (outcome != null) {
        outcomes.put(shardId, outcome.iterator());
      }
    });
    List<@Nullable CommandResult> results = new ArrayList<>(entry.commands().size());
    for (RoutedCommand each : entry.commands()) {
      Iterator<CommandResult> outcome = outcomes.get(each.shardId());
      results.add(outcome == null ? null : outcome.next());
    }
    return results;
  }

  private static long bytes(List<Command> commands) {
    long bytes = 0;
    for (Command command : commands) {
      bytes += EntryCodec.encodedBytes(command);
    }
    return bytes;
  }

  /** No result for a shard that has left: only its next owner knows whether this is a repeat. */
  private @Nullable CommandResult ingest(LogEntry.Ingestion entry, Position at) {
    ShardSetEntry listed = shardSet.served(entry.shardId());
    if (listed == null) {
      return null;
    }
    CommandResult result = stores.ingest(entry, at.index(), listed.step(at));
    ReplicaStore child = earlyChildren.get(listed.shardId());
    if (child != null) {
      stores.mirrorIngest(entry, child, listed.step(at));
    }
    passed(listed, at);
    return result;
  }

  private @Nullable CommandResult soloSplit(LogEntry.SoloSplit entry, Position at)
      throws IOException {
    ShardSetEntry listed = listed(shardSet.group());
    Split split = entry.split();
    ReplicaStore parent = stores.get(listed.shardId());
    boolean first = parent.holds(split.at());
    if (first
        && !stores.newShards().stageSoloChild(parent, listed.last().index(), split.newShardId())) {
      passed(listed, at);
      return null;
    }
    List<CommandResult> result =
        offer(listed, new ShardEntry(entry.leaderMillis(), entry.sessionBytes(), split), at);
    if (first) {
      parent.flushes().flushSoon();
      owner.split(listed.shardId(), split.newShardId());
    }
    return result == null ? null : result.get(0);
  }

  private void change(LogEntry.Change entry, Position at) throws IOException {
    ShardSetChange change = entry.change();
    switch (change) {
      case ShardSetChange.Found found -> found(found.shardIds(), at);
      case ShardSetChange.SplitShard divide ->
          divide(entry, listed(divide.shardId()), divide.split(), at);
      case ShardSetChange.Merge merge -> merge(merge, at);
      case ShardSetChange.Release release -> {
        ShardSetEntry listed = listed(release.shardId());
        skip(
            new ShardSetEntry(
                listed.shardId(),
                listed.offset(),
                listed.since(),
                listed.last(),
                release.handoverId()),
            at);
      }
      case ShardSetChange.Adopt adopt -> {
        Position released = new Position(adopt.term(), adopt.index());
        var listed =
            new ShardSetEntry(
                adopt.shardId(), released.plus(new Position(0, 1)), released.index(), released, 0);
        LossTerms.leapOf(at.term())
            .ifPresentOrElse(time -> enterAfterLoss(listed, at, time), () -> skip(listed, at));
        // Not at the release: calls wait from there to here, and the logs need the disk.
        stores.get(adopt.shardId()).flushes().flushSoon();
      }
      case ShardSetChange.Drop drop -> drop(listed(drop.shardId()), at);
    }
  }

  /** Later shard sets do not list the shard, but its steps stay in the log until it has flushed. */
  private void drop(ShardSetEntry listed, Position at) {
    ReplicaStore store = stores.get(listed.shardId());
    if (store.reaches(listed.last().index()) && store.flushed().index() < listed.last().index()) {
      // A store reports its own failures.
      owner.keepLog(at.index(), store.flushes().flush());
    }
    shardSet.remove(listed.shardId());
  }

  private void found(List<Long> shardIds, Position at) {
    ShardSetEntry founder = listed(shardSet.group());
    ReplicaStore store = stores.get(founder.shardId());
    store.steps().share(founder.step(at));
    store.flushes().flushSoon();
    passed(founder, at);
    if (!shardIds.contains(founder.shardId())) {
      shardSet.remove(founder.shardId());
    }
    for (long shardId : shardIds) {
      if (shardId != founder.shardId()) {
        stores.get(shardId).open(true);
        shardSet.put(ShardSetEntry.of(shardId, Position.NONE));
        LossTerms.leapOf(at.term()).ifPresent(time -> enterAfterLoss(listed(shardId), at, time));
      }
    }
  }

  private void divide(LogEntry.Change entry, ShardSetEntry listed, Split split, Position at)
      throws IOException {
    long before = listed.last().index();
    ReplicaStore child = stores.get(split.newShardId());
    // In a replay, the parent's early child may belong to a later split.
    earlyChildren.remove(listed.shardId(), child);
    boolean made =
        stores
            .newShards()
            .split(
                stores.get(listed.shardId()),
                child,
                new ShardEntry(entry.leaderMillis(), entry.sessionBytes(), split),
                listed.step(at));
    passed(listed, at);
    offer(
        new ShardSetEntry(split.newShardId(), listed.offset(), before, listed.last(), 0),
        ShardEntry.trim(entry.leaderMillis(), entry.sessionBytes(), split.at()),
        at);
    if (made) {
      owner.split(listed.shardId(), split.newShardId());
    }
  }

  private void merge(ShardSetChange.Merge merge, Position at) throws IOException {
    ReplicaStore child = stores.get(merge.newShardId());
    NewShards.Parent left = parent(merge.left(), merge.start(), merge.at());
    NewShards.Parent right = parent(merge.right(), merge.at(), merge.end());
    if (!child.reaches(at.index())
        && !child.earlyMerge().complete(left.index(), right.index(), at.term(), at.index())
        && owner.hasTime()
        && !stores.newShards().merge(left, right, child, at.term(), at.index())) {
      owner.lacksSpace(merge.newShardId());
    }
    shardSet.remove(merge.left());
    shardSet.remove(merge.right());
    shardSet.put(new ShardSetEntry(merge.newShardId(), Position.ZERO, at.index(), at, 0));
    if (!owner.hasTime() && !child.reaches(at.index())) {
      owner.missed(merge.newShardId(), -1);
    }
  }

  private NewShards.Parent parent(long shardId, Slice start, Slice end) {
    return new NewShards.Parent(stores.get(shardId), listed(shardId).last().index(), start, end);
  }

  @CanIgnoreReturnValue
  private @Nullable List<CommandResult> offer(ShardSetEntry listed, ShardEntry entry, Position at) {
    List<CommandResult> results =
        stores.get(listed.shardId()).steps().apply(entry, listed.step(at));
    ReplicaStore child = earlyChildren.get(listed.shardId());
    if (child != null) {
      var _ = child.steps().apply(entry, listed.step(at).mirror());
    }
    passed(listed, at);
    return results;
  }

  private void skip(ShardSetEntry listed, Position at) {
    stores.get(listed.shardId()).steps().skip(listed.step(at));
    passed(listed, at);
  }

  private void passed(ShardSetEntry listed, Position at) {
    ShardSetEntry next = listed.after(at);
    if (!stores.get(listed.shardId()).reaches(next.last().index())) {
      owner.missed(listed.shardId(), listed.last().index());
    }
    shardSet.put(next);
  }

  private ShardSetEntry listed(long shardId) {
    return Objects.requireNonNull(shardSet.entry(shardId));
  }
}

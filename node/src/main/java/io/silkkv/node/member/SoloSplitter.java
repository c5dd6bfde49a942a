package io.silkkv.node.member;

import com.google.protobuf.ByteString;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.EngineException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.IoClass;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.replica.Group;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.Feature;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardEpoch;
import io.silkkv.router.ShardMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits the shards that this node leads into new groups, while the cluster lacks {@link
 * Feature#SHARED_GROUPS}. An old map does no harm: splits are never taken back, and a shard that
 * was split refuses to be split there again. And deletes from new shards what they began with but
 * is not theirs. Confined to its thread, but for the ends of what it begins.
 */
public final class SoloSplitter {
  private static final Logger LOG = LoggerFactory.getLogger(SoloSplitter.class);

  /** An open cursor pins memtables, so a search among deleted keys goes on in the next tick. */
  private static final int MOVES_PER_TICK = 8;

  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final Predicate<Shard> hasRoom;

  /** Shards for which something is under way. */
  private final Set<Long> busy = ConcurrentHashMap.newKeySet();

  /** New shards that hold nothing but their own keys. */
  private final Set<Long> clean = new HashSet<>();

  /** By shard: where an unfinished search for foreign keys goes on. */
  private final Map<Long, Slice> searchFrom = new HashMap<>();

  /**
   * @param hasRoom whether no disk that holds a shard is full
   */
  public SoloSplitter(ShardMapHolder maps, ReplicaDirectory replicas, Predicate<Shard> hasRoom) {
    this.maps = maps;
    this.replicas = replicas;
    this.hasRoom = hasRoom;
  }

  /** Begins what is to be done and not under way. Call it every second or so. */
  public void tick() {
    if (!maps.confirmed()) {
      return;
    }
    ShardMap map = maps.map();
    for (Group group : replicas.groups()) {
      Replica replica = replicas.replica(group.number());
      Shard shard = map.byId(group.number());
      if (shard == null || replica == null || !replica.leads() || busy.contains(shard.shardId())) {
        continue;
      }
      Shard.Split wanted = map.allows(Feature.SHARED_GROUPS) ? null : shard.split();
      if (wanted != null && !hasGiven(replica, wanted.at()) && hasRoom.test(shard)) {
        LOG.info("splitting {}: {}", shard, wanted);
        begin(shard, split(replica, RosterChanger.split(shard)));
      } else if (wasSplitOff(shard) && !clean.contains(shard.shardId())) {
        clean(replica, shard);
      }
    }
  }

  private static boolean hasGiven(Replica replica, ByteString key) {
    Slice end = replica.end();
    return end != null && end.compareTo(slice(key)) <= 0;
  }

  /** What is in memory is flushed before, because nothing is applied while it is flushed. */
  private static CompletableFuture<?> split(Replica replica, Split split) {
    return replica.flush().thenCompose(flushed -> replica.split(split));
  }

  /** Whether a shard may have begun with data of another one. */
  static boolean wasSplitOff(Shard shard) {
    return !shard.start().isEmpty()
        && shard.epoch().rangeVersion() > ShardEpoch.FIRST.rangeVersion();
  }

  /** Looks for a key before the shard's first, and deletes all of them when there is one. */
  private void clean(Replica replica, Shard shard) {
    Slice start = slice(shard.start());
    try (ReadView view = replica.engine().view(IoClass.SCRUB);
        Cursor cursor = view.haltingCursor(searchFrom.remove(shard.shardId()), start)) {
      cursor.first();
      for (int moves = 1; cursor.valid() && !cursor.live(); moves++) {
        if (moves == MOVES_PER_TICK) {
          searchFrom.put(shard.shardId(), cursor.key().copy());
          return;
        }
        cursor.next();
      }
      if (cursor.valid()) {
        WriteBatch batch = new WriteBatch().deleteRange(cursor.key().copy(), start);
        begin(shard, replica.propose(Command.of(batch)));
      } else {
        clean.add(shard.shardId());
      }
    } catch (EngineException later) {
      LOG.info("{}: what is not its own stays for now", shard, later);
    }
  }

  private void begin(Shard shard, CompletableFuture<?> step) {
    busy.add(shard.shardId());
    var unused =
        step.whenComplete(
            (done, failure) -> {
              busy.remove(shard.shardId());
              if (failure != null) {
                LOG.info("{}: will be tried again: {}", shard, failure.toString());
              }
            });
  }

  private static Slice slice(ByteString key) {
    return Slice.wrap(key.toByteArray());
  }
}

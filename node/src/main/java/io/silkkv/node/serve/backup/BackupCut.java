package io.silkkv.node.serve.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.v1.PinCutRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * This node's part of one consistent cut of a backup: the writes that it holds, and the shards that
 * it has pinned. Thread-safe; no file I/O under its monitor.
 */
final class BackupCut implements AutoCloseable {
  private final LongFunction<@Nullable ShardReplica> replicas;
  private final FileSystem files;
  private final LongFunction<Path> directories;

  @GuardedBy("this")
  private final Map<GroupReplica, GroupReplica.Hold> holds = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Map<Long, GroupReplica.Hold> heldShards = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, ShardImage> images = new HashMap<>();

  @GuardedBy("this")
  private boolean closed;

  /**
   * @param directories where the image of a shard goes
   */
  BackupCut(
      LongFunction<@Nullable ShardReplica> replicas,
      FileSystem files,
      LongFunction<Path> directories) {
    this.replicas = replicas;
    this.files = files;
    this.directories = directories;
  }

  synchronized void hold(List<Long> shardIds, Duration lease) {
    checkOpen();
    for (long shardId : shardIds) {
      ShardReplica replica = replicas.apply(shardId);
      if (replica == null) {
        throw new CutLostException("shard " + shardId + " is not on this node");
      }
      heldShards.put(shardId, holds.computeIfAbsent(replica.group(), group -> group.hold(lease)));
    }
  }

  synchronized Map<Long, Long> mark() {
    checkHeld();
    Map<Long, Long> indexes = new HashMap<>();
    heldShards.forEach((shardId, hold) -> indexes.put(shardId, hold.mark(shardId)));
    // No further entry will tell the followers.
    holds.keySet().forEach(GroupReplica::tellCommitted);
    return indexes;
  }

  /** Completes with whether all holds were in force until now. */
  synchronized CompletableFuture<Boolean> release() {
    checkHeld();
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (GroupReplica.Hold hold : holds.values()) {
      all = all.thenCombine(hold.release(), Boolean::logicalAnd);
    }
    return all;
  }

  /** Returns false while the replica has not reached the mark. */
  synchronized boolean pin(PinCutRequest.Shard shard) {
    checkOpen();
    long shardId = shard.getShardId();
    if (images.containsKey(shardId)) {
      return true;
    }
    ShardReplica replica = replicas.apply(shardId);
    if (replica == null || replica.appliedIndex() < shard.getIndex()) {
      return false;
    }
    PinnedShard pinned;
    try {
      pinned = replica.pin();
    } catch (EngineClosedException inRepair) {
      return false;
    }
    // After the view: a split moves the end before it deletes keys.
    Slice end = replica.end();
    Slice wanted = Slice.wrap(shard.getEnd().toByteArray());
    if (end != null && (wanted.isEmpty() || end.compareTo(wanted) < 0)) {
      pinned.view().close();
      throw new CutLostException("shard " + shardId + " is being split");
    }
    images.put(shardId, new ShardImage(replica, pinned, files, directories.apply(shardId)));
    return true;
  }

  synchronized ShardImage image(long shardId) {
    ShardImage image = images.get(shardId);
    if (image == null) {
      throw new CutLostException("shard " + shardId + " is not pinned on this node");
    }
    return image;
  }

  void drop(long shardId) {
    ShardImage image;
    synchronized (this) {
      image = images.remove(shardId);
    }
    if (image != null) {
      image.close();
    }
  }

  /** A node that restarted after Hold knows the cut again from Pin, but has held nothing. */
  @GuardedBy("this")
  private void checkHeld() {
    if (holds.isEmpty()) {
      throw new CutLostException("this node holds no writes for the cut");
    }
  }

  @GuardedBy("this")
  private void checkOpen() {
    if (closed) {
      throw new CutLostException("the cut has ended");
    }
  }

  @Override
  public void close() {
    List<Long> pinned;
    synchronized (this) {
      closed = true;
      holds.values().forEach(GroupReplica.Hold::close);
      pinned = List.copyOf(images.keySet());
    }
    pinned.forEach(this::drop);
  }
}

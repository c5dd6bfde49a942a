package io.silkkv.node.cluster.map;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.ShardMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The meta shard as the store of the cluster's own state: the shard map, users and roles. Any node
 * reads it. Only the node that leads it writes, by compare-and-set. Thread-safe; nothing blocks.
 */
public record MetaStore(ReplicaDirectory replicas, MetaReader reader) {
  /** This node does not lead the meta shard. */
  public static final class NotHereException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotHereException() {
      super("this node does not lead the meta shard");
    }
  }

  /** See {@link MetaReader}. */
  public CompletableFuture<Optional<ByteString>> read(ByteString key) {
    return reader.read(key);
  }

  /** Whether this node leads; a hint. */
  public boolean ledHere() {
    return leader().isPresent();
  }

  /** The Raft peer that leads; null when this node does not know. */
  public @Nullable String leaderPeerId() {
    Replica meta = replicas.replica(ShardMap.META_SHARD_ID);
    return meta == null ? null : meta.leaderPeerId();
  }

  /**
   * Reads linearizably at the leader, with the version to compare. Fails like {@link
   * #compareAndSet}.
   *
   * @param executor for the read of the engine, which may need a file
   */
  CompletableFuture<Optional<VersionedValue>> readHere(Slice key, Executor executor) {
    return atLeader(meta ->
        meta.readBarrier()
            .thenApplyAsync(ready -> Optional.ofNullable(meta.engine().get(key)), executor));
  }

  /**
   * Writes a batch if a condition holds, and completes with whether it did. Fails with {@link
   * NotHereException} at any other node, and like a proposal otherwise.
   */
  public CompletableFuture<Boolean> compareAndSet(Condition unchanged, WriteBatch batch) {
    return atLeader(meta -> meta.propose(new Command(null, List.of(unchanged), batch)))
        .thenApply(CommandResult.Applied.class::isInstance);
  }

  /** Replaces the value that {@link #read} has returned for a key, unless it has changed since. */
  public CompletableFuture<Boolean> replace(
      ByteString key, Optional<ByteString> read, MessageLite next) {
    Slice slice = Slice.wrap(key.toByteArray());
    Condition unchanged =
        read.isEmpty()
            ? new Condition.Absent(slice)
            : new Condition.ValueEquals(slice, Slice.wrap(read.get().toByteArray()));
    return compareAndSet(unchanged, new WriteBatch().put(slice, Slice.wrap(next.toByteArray())));
  }

  private <T> CompletableFuture<T> atLeader(Function<Replica, CompletableFuture<T>> work) {
    return leader()
        .map(work)
        .orElseGet(() -> CompletableFuture.failedFuture(new NotHereException()));
  }

  private Optional<Replica> leader() {
    return Optional.ofNullable(replicas.replica(ShardMap.META_SHARD_ID)).filter(Replica::leads);
  }
}

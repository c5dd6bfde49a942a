package io.silkkv.node.serve.rpc.write;

import com.google.protobuf.ByteString;
import io.silkkv.node.cluster.load.ShardLoads;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.net.request.RequestClass;
import io.silkkv.node.serve.rpc.call.CallErrors;
import io.silkkv.node.serve.rpc.call.CallKind;
import io.silkkv.node.serve.rpc.call.PendingCall;
import io.silkkv.node.serve.rpc.route.Forwarder;
import io.silkkv.node.serve.rpc.wait.CallWork;
import io.silkkv.raftsm.replica.Replica;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Shard;
import io.silkkv.v1.WriteRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes a write within one shard to that shard's leader, and admits it. A write that is large, or
 * whose conditions need a file, passes a worker first. Then a {@link WriteProposer} takes it.
 * Thread-safe.
 */
public record WritePath(
    ReplicaDirectory replicas,
    Forwarder forwarder,
    CallWork work,
    ShardLoads loads,
    WriteProposer proposer) {

  /** The replica, if it leads. Otherwise null, and the call is forwarded. */
  public @Nullable Replica leaderHere(PendingCall call, Shard shard) {
    Replica replica = replicas.replica(shard.shardId());
    if (replica == null || !replica.leads()) {
      forwarder.forward(call, shard);
      return null;
    }
    return replica;
  }

  /** For a write or step that has passed its checks, and whose keys are in the shard. */
  public void write(PendingCall call, Shard shard) {
    Replica replica = leaderHere(call, shard);
    if (replica == null) {
      return;
    }
    WriteRequest request = call.write();

    String noSpace = work.noSpace(shard);
    if (!noSpace.isEmpty()) {
      if (WriteCommands.needsSpace(request)) {
        call.fail(CallErrors.diskFull(noSpace));
        return;
      }
      // It frees space, so no write rate may refuse it.
      call.makeUrgent();
    }
    if (WriteCommands.deletesRange(request) && !replica.engine().acceptsRangeDeletes()) {
      call.fail(KvErrors.tooManyRangeDeletes(shard.shardId()));
      return;
    }
    if (request.getMutationsCount() > 0) {
      loads.written(shard, request);
    }
    List<ByteString> keys = WriteCommands.keysRead(request);
    if (keys.isEmpty()) {
      submit(call, shard, replica);
    } else {
      work.run(call, shard.shardId(), () -> prefetch(call, shard, replica, keys, noSpace));
    }
  }

  private void prefetch(
      PendingCall call, Shard shard, Replica replica, List<ByteString> keys, String noSpace) {
    Prefetch prefetch = new Prefetch(call, replica.engine(), noSpace);
    if (!prefetch.isNeeded(keys)) {
      submit(call, shard, replica);
      return;
    }
    work.submit(
        call,
        shard.shardId(),
        RequestClass.DISK_READ,
        call.call().getSerializedSize(),
        () -> {
          call.became(CallKind.SHORT_WRITE);
          prefetch.run(work.queues());
          if (!call.isAnswered()) {
            submit(call, shard, replica);
          }
        });
  }

  private void submit(PendingCall call, Shard shard, Replica replica) {
    int bytes = call.call().getSerializedSize();
    if (work.queues().options().queuesWrite(bytes)) {
      // To make a log entry's bytes of so many takes as long as hundreds of small calls.
      work.submit(
          call,
          shard.shardId(),
          RequestClass.LONG_WRITE,
          bytes,
          () -> proposer.propose(call, shard, replica));
    } else if (work.admit(call)) {
      proposer.propose(call, shard, replica);
    }
  }
}

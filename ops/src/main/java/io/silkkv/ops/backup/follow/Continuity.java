package io.silkkv.ops.backup.follow;

import io.grpc.StatusRuntimeException;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.admin.AuthFailures;
import io.silkkv.ops.admin.FailedCalls;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.BackupGrpc;
import io.silkkv.v1.GetContinuityRequest;
import io.silkkv.v1.GetContinuityResponse;
import io.silkkv.v1.RestorePoint;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a cluster may have taken acknowledged writes back. Its versions then repeat, and a
 * watch that resumes late enough skips changes without an error. That takes an accepted loss, which
 * a majority of its group reports, or a return to snapshots of the disks, which no node's process
 * survives.
 *
 * @param processIds of the nodes that answered last
 * @param losses all that any node has reported
 */
public record Continuity(Set<String> processIds, Set<String> losses) {
  private static final Logger LOG = LoggerFactory.getLogger(Continuity.class);
  private static final long DEADLINE_SECONDS = 3;

  static Continuity of(RestorePoint point) {
    return new Continuity(
        Set.copyOf(point.getProcessIdsList()), Set.copyOf(point.getAcceptedLossesList()));
  }

  /** Asks all nodes at once. Those that do not answer are left out. */
  static Continuity read(AdminClient admin, ShardMap map) throws InterruptedException {
    Map<String, Future<GetContinuityResponse>> calls = new TreeMap<>();
    map.nodes()
        .forEach(node ->
            calls.put(
                node.nodeId(),
                BackupGrpc.newFutureStub(admin.channel(node))
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .getContinuity(GetContinuityRequest.getDefaultInstance())));
    Set<String> answered = new HashSet<>();
    Set<String> processIds = new HashSet<>();
    Set<String> losses = new HashSet<>();
    String why = "";
    for (var call : calls.entrySet()) {
      try {
        GetContinuityResponse answer = call.getValue().get();
        answered.add(call.getKey());
        processIds.add(answer.getProcessId());
        losses.addAll(answer.getAcceptedLossesList());
      } catch (ExecutionException e) {

        if (e.getCause() instanceof StatusRuntimeException refusal) {
          AuthFailures.check(refusal);
          why = ": " + FailedCalls.describe(refusal);
        }
        LOG.debug("{} does not tell its continuity", call.getKey(), e);
      }
    }
    // Of fewer nodes, two readings might have none in common, and none might know of a loss.
    if (!Stream.concat(Stream.of(map.meta()), map.shards().stream())
        .allMatch(shard -> hasMajority(shard, answered))) {
      throw new OpsException(
          ExitCode.UNAVAILABLE, "too few nodes answer" + why + "; see 'silkkv status'");
    }
    return new Continuity(processIds, losses);
  }

  private static boolean hasMajority(Shard shard, Set<String> nodeIds) {
    return 2 * shard.staying().stream().map(ReplicaRef::nodeId).filter(nodeIds::contains).count()
        > shard.staying().size();
  }

  /**
   * This and a later reading together.
   *
   * @throws GapException if writes may have been taken back between the two
   */
  Continuity followedBy(Continuity later) {
    if (!losses.containsAll(later.losses)) {
      throw new GapException("a loss was accepted on a node");
    }
    if (Collections.disjoint(processIds, later.processIds)) {
      throw new GapException("all nodes have restarted, perhaps from older disks");
    }
    return new Continuity(later.processIds, losses);
  }
}

package io.silkkv.ops.bench.availability;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.cluster.Contestant;
import io.silkkv.ops.bench.cluster.Event;
import io.silkkv.ops.bench.cluster.Events;
import io.silkkv.ops.bench.cluster.LoadStep;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.generator.ClusterLoad.ClusterOp;
import io.silkkv.ops.bench.generator.Drive;
import io.silkkv.ops.bench.load.Settling;
import io.silkkv.ops.bench.system.ClusterSystem;
import io.silkkv.ops.bench.system.SilkReplicas;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leaders that die or move, and nodes that restart or return, under puts without a pause.
 *
 * @param calmSeconds load between two events
 */
public record AvailabilitySteps(int inFlight, double calmSeconds) {
  /** Until a load is under way. */
  private static final double LEAD_SECONDS = 0.2;

  /** About as long as a return takes, so that both see as many flushes. */
  private static final double COMPARISON_SECONDS = 10;

  /** What a follower may have got between its last answer and its end. */
  private static final long MARGIN_ENTRIES = 1_000;

  public LoadStep puts(String name, double seconds) {
    return new LoadStep(name, Drive.closed(ClusterOp.PUT, inFlight, seconds));
  }

  private LoadStep calm() {
    return puts("calm", calmSeconds);
  }

  private LoadStep during(String name, Event event, double tailSeconds) {
    return new LoadStep(
        name,
        Drive.closed(ClusterOp.PUT, inFlight, LEAD_SECONDS),
        event,
        LEAD_SECONDS,
        tailSeconds);
  }

  /** Leadership moves to the next node when it is asked to. */
  public List<LoadStep> transfer() {
    Event transfer =
        cluster -> {
          SilkReplicas replicas = cluster.replicas();
          String leader = replicas.leader();
          return () -> replicas.transferLeadership(leader, replicas.after(leader));
        };
    return List.of(calm(), during("transfer", transfer, 1));
  }

  /** The leader is killed, and comes back. */
  public List<LoadStep> kill() {
    Event kill =
        cluster -> {
          Bench.Action strike = Events.KILL_LEADER.prepare(cluster);
          return () -> {
            strike.run();
            // Until there is another leader, and longer: what comes right after it counts, too.
            String unused = cluster.replicas().leader();
            Settling.pause(calmSeconds);
            cluster.system().restartKilled();
          };
        };
    return List.of(calm(), during("kill", kill, 0));
  }

  /** Every node stops and starts, one after the other. */
  public List<LoadStep> restart() {
    return IntStream.range(0, ClusterSystem.MEMBERS)
        .boxed()
        .flatMap(member -> Stream.of(calm(), during("restart", Events.restart(member), 0)))
        .toList();
  }

  /** A follower is killed, stays away until the log begins after what it has, and comes back. */
  public List<LoadStep> returnByCheckpoint() {
    return List.of(
        calm(),
        puts("before a return", COMPARISON_SECONDS),
        during("absence", AvailabilitySteps::leave, 0),
        during("return", AvailabilitySteps::comeBack, 0));
  }

  private static Bench.Action leave(Contestant cluster) throws IOException, InterruptedException {
    int follower = cluster.follower();
    return () -> {
      long applied = cluster.replicas().replicaOn(follower).getAppliedIndex();
      cluster.system().kill(follower);
      cluster.replicas().awaitLogStart(applied + MARGIN_ENTRIES);
    };
  }

  private static Bench.Action comeBack(Contestant cluster) {
    return () -> {
      for (int member : cluster.system().restartKilled()) {
        if (cluster.replicas().replicaOn(member).getInstalledCheckpoints() == 0) {
          throw new OpsException(
              ExitCode.FAULT, "the follower came back without a checkpoint: nothing was measured");
        }
      }
    };
  }
}

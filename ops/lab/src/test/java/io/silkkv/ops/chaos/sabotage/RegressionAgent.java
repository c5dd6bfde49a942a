package io.silkkv.ops.chaos.sabotage;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import io.silkkv.raftsm.apply.RunningClock;
import io.silkkv.raftsm.apply.ShardClock;
import io.silkkv.raftsm.group.SingleFlightTask;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import net.bytebuddy.asm.Advice;

/** Takes the fix of a fault out again, as {@link SabotageAgent} puts a bug in. */
public final class RegressionAgent {
  static final Map<String, List<Change>> BUGS =
      Map.of(
          "disks-come-back",
          List.of(
              new Change(
                  "io.silkkv.router.Membership",
                  named("requireMajority"),
                  SabotageAgent.Skipped.class),
              new Change(
                  "io.silkkv.node.cluster.member.Removals", named("committed"), MapDecides.class)),
          "clock-drift",
          List.of(
              new Change(
                  "io.silkkv.raftsm.apply.RunningClock", named("moveTo"), FastestStamp.class)),
          "leader-in-repair",
          List.of(
              new Change(
                  "io.silkkv.raftsm.repair.GroupRepair",
                  named("handOver").and(takesArguments(1)),
                  NotInAFetch.class)),
          "parent-flushes-early",
          List.of(
              new Change(
                  "io.silkkv.engine.LsmEngine", named("flushAfter"), SabotageAgent.Skipped.class)),
          "abdicates-with-lease",
          List.of(
              new Change(
                  "io.silkkv.raftsm.consensus.ReadGate",
                  named("endLease"),
                  SabotageAgent.Skipped.class)));

  private RegressionAgent() {}

  /** Called by the JVM; the argument names the fault. */
  public static void premain(String fault, Instrumentation instrumentation) {
    BUGS.get(fault).forEach(change -> change.install(instrumentation));
  }

  /** A replica goes as soon as the map does not list it. */
  public static final class MapDecides {
    private MapDecides() {}

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(1) Set<Long> unlisted,
        @Advice.Return(readOnly = false) Optional<Set<Long>> gone) {
      gone = Optional.of(unlisted);
    }
  }

  /** A follower counts on from the stamp that puts it furthest. */
  public static final class FastestStamp {
    private FastestStamp() {}

    @Advice.OnMethodEnter
    static long enter(@Advice.This Object clock, @Advice.Argument(0) Object stamp) {
      return ownTime(clock, stamp);
    }

    @Advice.OnMethodExit
    static void exit(@Advice.This Object clock, @Advice.Enter long before)
        throws ReflectiveOperationException {
      keepAtLeast(clock, before);
    }
  }

  /** What a clock shows, if a stamp is by the same leader as the last. */
  public static long ownTime(Object running, Object stamp) {
    RunningClock clock = (RunningClock) running;
    return clock.logged().inUse() && ((ShardClock) stamp).run() == clock.logged().run()
        ? clock.millis()
        : 0;
  }

  /** The clock keeps its record to itself. */
  public static void keepAtLeast(Object clock, long millis) throws ReflectiveOperationException {
    long behind = millis - ((RunningClock) clock).millis();
    if (behind > 0) {
      Field own = SabotageAgent.field(clock, "own");
      Object run = own.get(clock);
      Constructor<?> constructor = run.getClass().getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      own.set(
          clock,
          constructor.newInstance(
              SabotageAgent.read(run, "id"),
              SabotageAgent.read(run, "after"),
              (long) SabotageAgent.read(run, "millis") + behind,
              SabotageAgent.read(run, "nanos")));
    }
  }

  /** A replica that comes to lead while it fetches a shard keeps the lead. */
  public static final class NotInAFetch {
    private NotInAFetch() {}

    @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
    static boolean enter(@Advice.FieldValue("attempts") SingleFlightTask attempts) {
      return attempts.isUnderWay();
    }

    // What is assigned becomes the method's result.
    @SuppressWarnings("UnusedVariable")
    @Advice.OnMethodExit
    static void exit(
        @Advice.Enter boolean skipped,
        @Advice.Return(readOnly = false) CompletableFuture<Void> done) {
      done = skipped ? CompletableFuture.completedFuture(null) : done;
    }
  }
}

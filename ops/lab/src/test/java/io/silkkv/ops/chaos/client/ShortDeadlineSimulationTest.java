package io.silkkv.ops.chaos.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.engine.testkit.Rounds;
import io.silkkv.engine.testkit.Seeded;
import io.silkkv.node.sim.ScriptedSimulation;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.NodeInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Real clients lose their leader while its connections stay open. Whatever their deadline, their
 * calls and the number of their callers, they are served again as soon as a patient client is.
 */
@Tag("soak")
class ShortDeadlineSimulationTest {
  private static final List<Integer> DEADLINES_MILLIS =
      List.of(50, 120, 240, 500, 900, 1_100, 1_900, 5_000);
  private static final int PATIENT_MILLIS = 60_000;
  private static final int MANY = 24;

  /** Until then, a leader that is cut off may still serve reads under its lease. */
  private static final Duration LEASE = Duration.ofMillis(900);

  /**
   * Each client asks who leads every 250 ms, at moments of its own. One answer may come from the
   * old leader, and callers pause between their calls.
   */
  private static final long SLACK_MILLIS = 750;

  @RegisterExtension final Seeded seeded = new Seeded();

  private enum Fault {
    SILENT(true, true),
    /** It still answers, but only when a call has run out of time. */
    CUT_OFF_FROM_PEERS(true, false),
    /** It keeps the lead, and the others forward to it. */
    CUT_OFF_FROM_CLIENTS(false, true);

    final boolean losesPeers;
    final boolean losesClients;

    Fault(boolean losesPeers, boolean losesClients) {
      this.losesPeers = losesPeers;
      this.losesClients = losesClients;
    }
  }

  private enum Call {
    PUT,
    /** It waits for a fence after each write that is in doubt. */
    OVERWRITE,
    GET,
    SCAN,
    COMMIT;

    CompletableFuture<?> make(AsyncKvClient client, String ownKey, String newKey) {
      return switch (this) {
        case PUT -> client.put(newKey, "1");
        case OVERWRITE -> client.put(ownKey, "1");
        case GET -> client.get(ownKey);
        case SCAN -> client.count(ScanOptions.prefix(ownKey));
        case COMMIT -> client.commit(KvBatch.create().put(newKey, "1").put("x" + newKey, "1"));
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  void aShortDeadlineDelaysNoFailover(Fault fault) {
    Long repeated = Long.getLong("silkkv.simulate");
    Consumer<String> reader = repeated == null ? null : System.out::println;
    long first = repeated == null ? seeded.random().nextLong(1L << 40) : repeated;
    for (long seed = first; seed < first + (repeated == null ? Rounds.of(2) : 1); seed++) {
      try (var simulation = new ScriptedSimulation(seed, Processor.Costs.NONE, reader)) {
        simulation.start();
        play(simulation, fault, "seed " + seed);
      }
    }
  }

  private static void play(ScriptedSimulation simulation, Fault fault, String name) {
    List<Callers> all = new ArrayList<>();
    for (Call call : Call.values()) {
      all.add(new Callers(simulation, call, PATIENT_MILLIS, 1));
      for (int deadline : DEADLINES_MILLIS) {
        all.add(new Callers(simulation, call, deadline, 1));
        all.add(new Callers(simulation, call, deadline, MANY));
      }
    }
    World world = simulation.cluster.world;
    world.run(world.between(1_000, 1_500));

    strike(simulation, fault, all);
    simulation.await("all clients", () -> all.stream().allMatch(each -> each.pauseMillis > 0));

    assertThat(world.findings()).as(name).isEmpty();
    long patient =
        all.stream()
            .filter(each -> each.deadlineMillis == PATIENT_MILLIS)
            .mapToLong(each -> each.pauseMillis)
            .max()
            .orElseThrow();
    SoftAssertions softly = new SoftAssertions();
    for (Callers each : all) {
      softly
          .assertThat(each.pauseMillis)
          .as("%s: %s, beside %s ms of a patient client", name, each.name, patient)
          .isLessThanOrEqualTo(patient + SLACK_MILLIS);
    }
    softly.assertAll();
  }

  private static void strike(ScriptedSimulation simulation, Fault fault, List<Callers> all) {
    World world = simulation.cluster.world;
    String leader = simulation.cluster.leaders().values().iterator().next();
    List<String> lost = new ArrayList<>();
    if (fault.losesPeers) {
      simulation.cluster.map().nodes().stream().map(NodeInfo::nodeId).forEach(lost::add);
      lost.remove(leader);
    }
    if (fault.losesClients) {
      all.forEach(each -> lost.add(each.name));
    }
    world.note("fault: the leader " + leader + " is " + fault);
    for (String other : lost) {
      world.cut(leader, other);
      world.cut(other, leader);
    }
    all.forEach(each -> each.faultNanos = world.now());
  }

  /** The callers of one client. Each makes one call after another, until the fault is overcome. */
  private static final class Callers {
    final String name;
    final int deadlineMillis;
    private final Application application;
    private final Call call;
    private final int count;

    /** When the fault struck; 0 before. */
    long faultNanos;

    /** From the fault to the next success; 0 before. */
    long pauseMillis;

    Callers(ScriptedSimulation simulation, Call call, int deadlineMillis, int count) {
      this.name = count + "x" + call + "-" + deadlineMillis + "ms";
      this.deadlineMillis = deadlineMillis;
      // Each I/O thread finds a fault out for itself, whatever the deadline.
      this.application = Application.withDefaults(simulation.cluster, name, 1);
      this.call = call;
      this.count = count;
      for (int caller = 0; caller < count; caller++) {
        callSoon("b/" + name + "/" + caller + "/");
      }
    }

    /** Together they make about 50 calls a second. */
    private void callSoon(String key) {
      World world = application.world;
      world.after(world.between(1, 40 * count), () -> application.host.run(() -> callNow(key)));
    }

    private void callNow(String key) {
      if (pauseMillis > 0) {
        return;
      }
      AsyncKvClient client =
          application.client.async().withDeadline(Duration.ofMillis(deadlineMillis));
      application.expect(
          call.make(client, key, key + application.world.now()),
          answer -> {
            served();
            callSoon(key);
          },
          failure -> callSoon(key));
    }

    private void served() {
      Duration since = application.world.since(faultNanos);
      if (faultNanos > 0 && pauseMillis == 0 && since.compareTo(LEASE) > 0) {
        pauseMillis = since.toMillis();
      }
    }
  }
}

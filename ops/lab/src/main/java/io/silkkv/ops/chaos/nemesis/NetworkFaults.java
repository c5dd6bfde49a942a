package io.silkkv.ops.chaos.nemesis;

import io.silkkv.testkit.internal.network.DegradableNetwork;
import io.silkkv.testkit.internal.network.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Faults of the network. A strike heals all of it, so only one of them is under way at a time. */
final class NetworkFaults {
  /** What a network nemesis claims besides nodes: there is one network. */
  static final List<String> NETWORK = List.of("the network");

  /** By then most workers wait for an answer that is held. */
  private static final Duration UNTIL_ALL_WAIT = Duration.ofMillis(150);

  private static final int SMALL_PACKET_BYTES = 1_400;

  private NetworkFaults() {}

  private static Network network(Scene scene) {
    return scene.cluster().network().orElseThrow();
  }

  private static DegradableNetwork delays(Scene scene) {
    return scene.cluster().delays().orElseThrow();
  }

  /** Makes a fault, holds it and heals. */
  private static void hold(Scene scene, String note, Scene.Harm harm)
      throws IOException, InterruptedException {
    scene.with(
        NETWORK,
        () -> {
          try {
            scene.note(note);
            harm.run();
            scene.hold(1_500, 9_000);
          } finally {
            network(scene).heal();
          }
        });
  }

  static void cutBoth(Scene scene, List<String> some, List<String> others)
      throws IOException, InterruptedException {
    for (String one : some) {
      for (String other : others) {
        network(scene).cut(one, other);
        network(scene).cut(other, one);
      }
    }
  }

  private static List<String> without(List<String> all, List<String> some) {
    List<String> rest = new ArrayList<>(all);
    rest.removeAll(some);
    return rest;
  }

  /** The leader of some shard is in the smaller part; clients still reach both. */
  static void majority(Scene scene) throws IOException, InterruptedException {
    List<String> few = new ArrayList<>(List.of(scene.leader()));
    few.addAll(without(scene.shuffled(), few).subList(0, Math.max(0, scene.minority() - 1)));
    hold(
        scene,
        few + " with a leader, cut off from the majority",
        () -> cutBoth(scene, few, without(scene.nodes(), few)));
  }

  /** A few nodes without the leader of some shard are alone. */
  static void minority(Scene scene) throws IOException, InterruptedException {
    List<String> few =
        without(scene.shuffled(), List.of(scene.leader())).subList(0, scene.minority());
    hold(scene, few + " cut off", () -> cutBoth(scene, few, without(scene.nodes(), few)));
  }

  /** No node reaches another. */
  static void all(Scene scene) throws IOException, InterruptedException {
    hold(
        scene,
        "no node reaches another",
        () -> {
          for (String node : scene.nodes()) {
            cutBoth(scene, List.of(node), without(scene.nodes(), List.of(node)));
          }
        });
  }

  /** What one node sends, or what is sent to it, does not arrive. */
  static void oneWay(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    boolean out = scene.random().nextBoolean();
    hold(
        scene,
        out ? victim + " is not heard by others" : victim + " does not hear others",
        () -> {
          for (String other : without(scene.nodes(), List.of(victim))) {
            network(scene).cut(out ? victim : other, out ? other : victim);
          }
        });
  }

  /** Two halves that only one node can both reach. */
  static void bridge(Scene scene) throws IOException, InterruptedException {
    List<String> order = scene.shuffled();
    int side = (order.size() - 1) / 2;
    List<String> left = order.subList(0, side);
    List<String> right = order.subList(side + 1, order.size());
    hold(
        scene,
        left + " and " + right + " share only " + order.get(side),
        () -> cutBoth(scene, left, right));
  }

  /** A leader and one other node do not reach each other. */
  static void link(Scene scene) throws IOException, InterruptedException {
    List<String> leader = List.of(scene.leader());
    apart(scene, leader, without(scene.shuffled(), leader).stream().limit(1).toList());
  }

  /** Clients reach a leader only through other nodes. */
  static void client(Scene scene) throws IOException, InterruptedException {
    apart(scene, List.of(scene.leader()), List.of(Network.CLIENTS));
  }

  private static void apart(Scene scene, List<String> some, List<String> others)
      throws IOException, InterruptedException {
    hold(
        scene,
        "only the link between " + some + " and " + others + " is cut",
        () -> cutBoth(scene, some, others));
  }

  /** A node reaches neither clients nor other nodes. */
  static void isolate(Scene scene) throws IOException, InterruptedException {
    String victim = scene.victim();
    hold(scene, victim + " reaches nobody", () -> network(scene).unplug(victim));
  }

  /** Everything between nodes, or all of one node, is late. */
  static void delay(Scene scene) throws IOException, InterruptedException {
    boolean one = scene.random().nextBoolean();
    String victim = scene.victim();
    int millis = 20 + scene.random().nextInt(one ? 280 : 80);
    hold(
        scene,
        (one ? victim : "everybody") + " is " + millis + " ms late, and up to twice",
        () -> slow(scene, one ? victim : "", Duration.ofMillis(millis), 0));
  }

  /** Some of what is sent has to be sent again. */
  static void loss(Scene scene) throws IOException, InterruptedException {
    double loss = 0.02 + 0.2 * scene.random().nextDouble();
    hold(
        scene,
        Math.round(100 * loss) + " % of all packets are lost",
        () -> slow(scene, "", Duration.ZERO, loss));
  }

  /** Connections between nodes carry about as much as there is to carry. */
  static void thin(Scene scene) throws IOException, InterruptedException {
    long rate = 20_000L + scene.random().nextInt(200_000);
    hold(
        scene,
        "connections between nodes carry " + rate / 1_000 + " kB/s",
        () -> {
          for (String node : scene.nodes()) {
            for (String other : without(scene.nodes(), List.of(node))) {
              delays(scene).thin(node, other, rate);
            }
          }
        });
  }

  /** Heartbeats pass, and most entries do not. */
  static void smallPackets(Scene scene) throws IOException, InterruptedException {
    boolean all = scene.random().nextInt(4) == 0;
    boolean bothWays = scene.random().nextBoolean();
    List<String> victims = all ? scene.nodes() : List.of(scene.leader());
    hold(
        scene,
        "only small packets pass " + (bothWays ? "to and from " : "from ") + victims,
        () -> {
          for (String victim : victims) {
            for (String other : without(scene.nodes(), List.of(victim))) {
              delays(scene).passOnly(victim, other, SMALL_PACKET_BYTES);
              if (bothWays) {
                delays(scene).passOnly(other, victim, SMALL_PACKET_BYTES);
              }
            }
          }
        });
  }

  private static void slow(Scene scene, String victim, Duration delay, double loss) {
    for (String from : scene.nodes()) {
      for (String to : scene.nodes()) {
        boolean meant = victim.isEmpty() || from.equals(victim) || to.equals(victim);
        if (meant && !from.equals(to)) {
          delays(scene).slow(from, to, delay, delay, loss);
        }
      }
    }
  }

  /**
   * Clients hear so late from a leader that they repeat calls which were done long before, at other
   * nodes, whose answers come in time.
   */
  static void lateAnswers(Scene scene) throws IOException, InterruptedException {
    String victim = scene.leader();
    Duration late = Duration.ofMillis(1_500 + scene.random().nextInt(1_500));
    hold(
        scene,
        "answers of " + victim + " to clients are " + late.toMillis() + " ms late",
        () -> delays(scene).slow(victim, Network.CLIENTS, late, late.dividedBy(4), 0));
  }

  /**
   * Holds nodes' answers to clients while something happens, and then breaks their connections:
   * what was done before is asked for again.
   */
  static void repeatCalls(Scene scene, List<String> nodes, Scene.Harm meanwhile)
      throws IOException, InterruptedException {
    scene.with(
        NETWORK,
        () -> {
          try {
            for (String node : nodes) {
              network(scene).cut(node, Network.CLIENTS);
            }
            Scene.sleep(UNTIL_ALL_WAIT.toNanos());
            meanwhile.run();
            for (String node : nodes) {
              delays(scene).resetClients(node);
            }
          } finally {
            network(scene).heal();
          }
        });
  }

  /** Delays all links between nodes, where the cluster can, while something happens. */
  static void slowly(Scene scene, Duration delay, Scene.Harm meanwhile)
      throws IOException, InterruptedException {
    if (scene.cluster().delays().isEmpty()) {
      meanwhile.run();
      return;
    }
    scene.with(
        NETWORK,
        () -> {
          try {
            slow(scene, "", delay, 0);
            meanwhile.run();
          } finally {
            network(scene).heal();
          }
        });
  }

  /** Connections of clients break again and again, so that calls are repeated. */
  static void resets(Scene scene) throws IOException, InterruptedException {
    scene.with(
        NETWORK,
        () -> {
          scene.note("connections of clients break");
          long end = scene.until(3_000, 8_000);
          while (scene.now() - end < 0) {
            List<String> nodes = scene.nodes();
            delays(scene).resetClients(nodes.get(scene.random().nextInt(nodes.size())));
            Scene.sleep(TimeUnit.MILLISECONDS.toNanos(50 + scene.random().nextInt(250)));
          }
        });
  }
}

package io.silkkv.ops.it;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.ops.admin.AdminClient;
import io.silkkv.ops.device.HeldFault;
import io.silkkv.ops.device.Leftovers;
import io.silkkv.ops.device.RamDisk;
import io.silkkv.ops.local.ClusterDirectory;
import io.silkkv.ops.local.ClusterRequest;
import io.silkkv.ops.local.ClusterSpec;
import io.silkkv.ops.local.NodeProcess;
import io.silkkv.ops.network.LoopbackProxy;
import io.silkkv.testkit.internal.network.TcpProxy;
import io.silkkv.v1.EngineOptionStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three node processes under a steady load, to which one thing after another happens. */
final class Incidents {
  static final String HOT_KEY = "a/<hot>";
  static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";
  static final String VALUE = "a-secret-value";

  private static final long SHARD = TestCluster.DATA_SHARD;
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Duration FAULT = Duration.ofSeconds(5);

  /**
   * Long enough for the nodes to record an interval without slow calls, and to part two periods.
   */
  private static final Duration CALM = Duration.ofSeconds(8);

  /**
   * Something that happened.
   *
   * @param cause as {@code silkkv why --json} names it; empty for a calm time
   * @param node empty if any is right
   * @param slowestMillis of the steady load's calls
   */
  record Incident(String cause, String node, long fromMillis, long toMillis, long slowestMillis) {}

  @FunctionalInterface
  private interface Fault {
    void happen(String leader) throws Exception;
  }

  private final InstantSource clock = InstantSource.system();
  private final Map<String, RamDisk> disks = new HashMap<>();
  private final ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final List<Incident> incidents = new ArrayList<>();
  private final TestCluster cluster;
  private final TcpProxy proxy;
  private final KvClient steady;

  Incidents(Path dir, Leftovers leftovers) throws IOException, InterruptedException {
    Path root = dir.resolve("cluster");
    ClusterRequest wish = ClusterRequest.exactly(3, TestPorts.inARow(30), 1);
    cluster =
        TestCluster.notStarted(
            root,
            wish,
            List.of(
                "node.listen-host=" + LoopbackProxy.LISTEN_HOST,
                "node.warm-up-millis=0",
                "io.device-rate=200MB/s",
                "placement.automatic=false"));
    ClusterDirectory directory = cluster.local().directory();
    ClusterSpec spec = cluster.local().spec();
    Map<String, List<String>> addresses = new HashMap<>();
    for (String node : NODES) {
      RamDisk disk =
          RamDisk.journaled(
              Files.createDirectory(dir.resolve(node)), directory.dataDirectory(node));
      leftovers.add("disk " + node, disk::remove);
      disk.create(1L << 30);
      disks.put(node, disk);
      addresses.put(node, List.of(spec.address(node), spec.raftAddress(node)));
    }
    proxy = LoopbackProxy.before(addresses, this::pids, System::nanoTime, new Random(1));
    leftovers.add("proxy", proxy::close);
    leftovers.add("cluster", cluster::close);
    cluster.restartAll();
    steady = KvClient.builder().endpoints(spec.endpoints()).traceIds(() -> TRACE_ID).build();
    leftovers.add("client", steady::close);
    leftovers.add("pacer", pacer::shutdownNow);
  }

  private Map<String, Long> pids() {
    return cluster.local().nodes().stream()
        .filter(NodeProcess::isAlive)
        .collect(Collectors.toMap(NodeProcess::id, NodeProcess::pid));
  }

  TestCluster cluster() {
    return cluster;
  }

  List<Incident> play() throws Exception {
    var _ = pacer.scheduleAtFixedRate(this::call, 0, 10, TimeUnit.MILLISECONDS);
    // A node counts as cold for half a minute.
    pause(Duration.ofSeconds(24));
    calm();
    happen("hot_key", leader -> fightForAKey());
    happen("garbage_collection", this::collectGarbage);
    happen("slow_disk", this::throttleDisk);
    happen("network", this::slowLinks);
    happen("lack_of_cpu", this::starve);
    happen("compaction", this::stallWrites);
    happen("overload", leader -> flood());
    happen("split_or_move", leader -> reshape());
    happen("leader_change", this::kill);
    happen("outage", "", none -> restart());
    pacer.shutdownNow();
    return incidents;
  }

  private void call() {
    long number = calls.incrementAndGet();
    long began = System.nanoTime();
    // Keys in order would leave each half of a split shard without calls for seconds.
    String key = "k/" + number * 379 % 1_000;
    CompletableFuture<?> call =
        number % 4 == 0 ? steady.async().get(key) : steady.async().put(key, VALUE);
    var _ =
        call.whenComplete((result, failure) ->
            slowestNanos.accumulateAndGet(System.nanoTime() - began, Math::max));
  }

  /** A period has whole intervals, so the quick calls must reach one beyond each end. */
  private void calm() {
    slowestNanos.set(0);
    pause(Duration.ofSeconds(3));
    long from = clock.millis();
    pause(Duration.ofSeconds(4));
    long to = clock.millis();
    pause(Duration.ofSeconds(3));
    incidents.add(new Incident("", "", from, to, slowestNanos.get() / 1_000_000));
  }

  private void happen(String cause, Fault fault) throws Exception {
    cluster.awaitLeaders();
    happen(cause, cluster.leader(SHARD), fault);
  }

  private void happen(String cause, String node, Fault fault) throws Exception {
    slowestNanos.set(0);
    long from = clock.millis();
    fault.happen(node);
    incidents.add(new Incident(cause, node, from, clock.millis(), slowestNanos.get() / 1_000_000));
    pause(CALM);
  }

  private void fightForAKey() throws InterruptedException {
    inThreads(
        24,
        thread ->
            cluster
                .client()
                .transact(tx -> {
                  tx.put(HOT_KEY, tx.get(HOT_KEY).isPresent() ? VALUE : "");
                  return true;
                }));
  }

  private void collectGarbage(String leader) throws Exception {
    Path script = Files.writeString(Files.createTempFile("collect", ""), "GC.run\n".repeat(12));
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Programs.output(
        new ProcessBuilder(jcmd, "" + cluster.node(leader).pid(), "-f", script.toString()));
    Files.delete(script);
  }

  private void throttleDisk(String leader) throws IOException {
    disks.get(leader).throttle(cluster.node(leader).pid(), 10);
    pause(FAULT);
    disks.get(leader).restoreSpeed();
  }

  private void slowLinks(String leader) {
    for (String other : NODES) {
      if (!other.equals(leader)) {
        delay(leader, other, 100);
      }
    }
    pause(FAULT);
    proxy.heal();
  }

  private void delay(String one, String other, int millis) {
    proxy.slow(one, other, Duration.ofMillis(millis), Duration.ZERO, 0);
    proxy.slow(other, one, Duration.ofMillis(millis), Duration.ZERO, 0);
  }

  private void starve(String leader) throws IOException {
    HeldFault starved = HeldFault.starve(cluster.node(leader).pid());
    pause(FAULT);
    starved.close();
  }

  /** The leader's engine is given next to no room for flushes and for level 0. */
  private void stallWrites(String leader) throws InterruptedException {
    String address = cluster.local().spec().address(leader);
    Map<String, String> tight =
        Map.of(
            "memtable-bytes",
            "64KiB",
            "max-waiting-memtables",
            "1",
            "l0-compaction-trigger",
            "2",
            "l0-stop-writes",
            "3");
    Map<String, String> before =
        cluster.admin().changeEngineOptions(address, Map.of()).stream()
            .filter(option -> tight.containsKey(option.getName()))
            .collect(Collectors.toMap(EngineOptionStatus::getName, EngineOptionStatus::getValue));
    cluster.admin().changeEngineOptions(address, tight);
    byte[] value = new byte[16 << 10];
    new Random(1).nextBytes(value);
    inThreads(
        8,
        thread ->
            cluster
                .client()
                .put(("b/" + calls.get() + thread).getBytes(StandardCharsets.UTF_8), value));
    cluster.admin().changeEngineOptions(address, before);
  }

  private void flood() throws InterruptedException {
    List<KvClient> clients =
        IntStream.range(0, 8)
            .mapToObj(i -> KvClient.builder().endpoints(cluster.local().spec().endpoints()).build())
            .toList();
    inThreads(
        clients.size(),
        thread ->
            IntStream.range(0, 2_000)
                .mapToObj(i -> clients.get(thread).async().put("c/" + thread + "/" + i, ""))
                .toList()
                .forEach(call -> call.exceptionally(failure -> null).join()));
    clients.forEach(KvClient::close);
  }

  /** Over links without a delay, a split or a merge may well make no call slow. */
  private void reshape() {
    delay("n1", "n2", 30);
    delay("n1", "n3", 30);
    delay("n2", "n3", 30);
    long right = cluster.admin().splitShard(SHARD, ByteString.copyFromUtf8("k/5"));
    TestCluster.within(Duration.ofMinutes(1))
        .until(() -> cluster.admin().handOver(right, AdminClient.NEW_GROUP) > 0);
    TestCluster.within(Duration.ofMinutes(1))
        .until(() -> cluster.admin().map().shards().groups().size() == 3);
    proxy.heal();
  }

  private void kill(String leader) throws InterruptedException {
    cluster.node(leader).kill();
    pause(FAULT);
  }

  private void restart() throws IOException, InterruptedException {
    cluster.killAll();
    pause(CALM);
    cluster.restartAll();
  }

  /** Repeats a step in each thread for the time of a fault. */
  private static void inThreads(int count, IntConsumer step) throws InterruptedException {
    AtomicBoolean over = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(count);
    for (int thread : IntStream.range(0, count).toArray()) {
      threads.execute(() -> {
        while (!over.get()) {
          try {
            step.accept(thread);
          } catch (KvException refused) {
            // That is what the fault is for.
          }
        }
      });
    }
    pause(FAULT);
    over.set(true);
    threads.shutdown();
    threads.awaitTermination(2, TimeUnit.MINUTES);
  }

  private static void pause(Duration time) {
    Uninterruptibles.sleepUninterruptibly(time);
  }
}

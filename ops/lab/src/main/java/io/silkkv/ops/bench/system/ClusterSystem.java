package io.silkkv.ops.bench.system;

import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Testbed;
import io.silkkv.ops.local.FreePorts;
import io.silkkv.ops.network.LoopbackProxy;
import io.silkkv.testkit.internal.network.TcpProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The server processes of one system on this machine, and what can happen to them. Members are
 * numbered from 0, in the order of the end points. For one thread, but {@link #close}, which may
 * come from any and ends the processes without asking.
 */
public interface ClusterSystem extends AutoCloseable {
  /** The replicated systems beside SilkKV. */
  List<String> PEERS = List.of("etcd", EtcdSystem.UNCOMPACTED, "rheakv");

  /** The systems that are reached by Redis' protocol. */
  List<String> OVER_RESP = List.of(SilkVariants.RESP, RedisSystem.NAME);

  /** Servers of each system but Redis. */
  int MEMBERS = 3;

  /** How long the servers of a system may take to start. */
  Duration START_LIMIT = Duration.ofMinutes(2);

  /** Ports that a system uses, from its first one on. */
  int PORTS = 50;

  /**
   * A system that is not started yet.
   *
   * @param settings {@code key=value} of SilkKV's nodes
   * @param splitAt first keys of all shards but the first
   * @param withRoles whether SilkKV has TLS whatever its name, and an {@link ApplicationUser} sends
   *     the load
   */
  static ClusterSystem of(
      Testbed testbed,
      String name,
      SilkVariants variants,
      List<String> settings,
      List<String> splitAt,
      boolean withRoles)
      throws IOException {
    int port = FreePorts.from(testbed.bench().basePort(), PORTS);
    return switch (name) {
      case "etcd", EtcdSystem.UNCOMPACTED -> new EtcdSystem(testbed, name, port);
      case "rheakv" -> new RheaSystem(testbed, port, splitAt);
      case RedisSystem.NAME -> new RedisSystem(testbed, port);
      default -> new SilkSystem(testbed, name, variants, settings, splitAt, withRoles, port);
    };
  }

  /** Refuses systems whose programs are not installed. */
  static void checkInstalled(List<String> names, Console console) {
    for (PeerProgram program : List.of(PeerProgram.ETCD, PeerProgram.REDIS)) {
      if (names.stream().anyMatch(name -> name.startsWith(program.system()))) {
        Path _ = program.find(console.environment());
      }
    }
  }

  /** The name on the command line. */
  String name();

  /** Servers that hold the data. */
  default int members() {
    return MEMBERS;
  }

  /**
   * The size of a run of peaks, which is far smaller and shorter than production.
   *
   * @param memoryBytes of each member; 0 for no limit
   * @param memtableBytes 0 for the default
   * @param upkeepSeconds how often old versions are dropped; 0 for the default
   * @param smallDisk whether a disk holds only a few times the data
   */
  record Scale(long memoryBytes, long memtableBytes, int upkeepSeconds, boolean smallDisk) {
    public static final Scale DEFAULTS = new Scale(0, 0, 0, false);
  }

  /** Before the start: sets a peer up for this scale, as its operator would. */
  default void fitInto(Scale scale) {}

  /**
   * What a proxy needs to know of the members, beside their end points.
   *
   * @param peerAddresses host:port at which each is reached by the others
   * @param pids of those that have started, by end point; for any thread
   */
  record Proxied(List<String> peerAddresses, Supplier<Map<String, Long>> pids) {}

  /** Before the start: the members listen at another host, and leave their addresses to a proxy. */
  default Proxied listenAt(String host) {
    throw new UnsupportedOperationException(name() + " cannot run behind a proxy");
  }

  /** Before the start: puts a proxy before all ports. It knows the members by their end points. */
  default TcpProxy behindProxy(LongSupplier nanoClock) throws IOException {
    Proxied servers = listenAt(LoopbackProxy.LISTEN_HOST);
    Map<String, List<String>> addresses = new HashMap<>();
    for (int member = 0; member < members(); member++) {
      String endpoint = endpoints().get(member);
      addresses.put(
          endpoint, Stream.of(endpoint, servers.peerAddresses().get(member)).distinct().toList());
    }
    return LoopbackProxy.before(addresses, servers.pids(), nanoClock, new Random(0));
  }

  /** Starts all members and waits until they serve. */
  void start() throws IOException, InterruptedException;

  /** host:port for clients, of all members. */
  List<String> endpoints();

  /** Where its load goes. */
  default List<String> clientEndpoints() {
    return endpoints();
  }

  /** Variables that the process of its client needs. */
  default Map<String, String> clientEnvironment() {
    return Map.of();
  }

  /** Process id of the member that runs now. */
  long pid(int member);

  /** Those of all members. */
  default List<Long> pids() {
    return IntStream.range(0, members()).mapToObj(this::pid).toList();
  }

  /** Holds all data of a member, and not what it prints. */
  Path dataDirectory(int member);

  /** The directories of all members that hold data. */
  default List<Path> dataDirectories() {
    return IntStream.range(0, members()).mapToObj(this::dataDirectory).toList();
  }

  /** Ends a member without asking (SIGKILL). */
  default void kill(int member) throws InterruptedException {
    ProcessHandle.of(pid(member))
        .ifPresent(process -> {
          process.destroyForcibly();
          process.onExit().join();
        });
  }

  /** Asks a member to end (SIGTERM), and waits for that. */
  default void stop(int member) throws IOException, InterruptedException {
    ProcessHandle.of(pid(member))
        .ifPresent(process -> {
          process.destroy();
          process.onExit().join();
        });
  }

  /** Starts a stopped member again with its data, and waits until it serves. */
  default void restart(int member) throws IOException, InterruptedException {
    throw new UnsupportedOperationException(name() + " cannot restart");
  }

  /**
   * Whether a member leads all data.
   *
   * @throws OpsException when it does not answer
   */
  default boolean leads(int member) throws IOException, InterruptedException {
    throw new UnsupportedOperationException(name() + " has no leader");
  }

  /**
   * Asks all leaders of data at once to hand over to a member. They may do so later, or not at all.
   *
   * @throws OpsException when one refuses
   */
  default void transferTo(int member) throws IOException, InterruptedException {
    throw new UnsupportedOperationException(name() + " has no leader");
  }

  /** The members whose process is gone. */
  default List<Integer> exited() {
    return IntStream.range(0, members())
        .filter(member -> ProcessHandle.of(pid(member)).isEmpty())
        .boxed()
        .toList();
  }

  /** What the servers run with, for the report. */
  Map<String, String> facts();

  @Override
  void close() throws IOException;
}

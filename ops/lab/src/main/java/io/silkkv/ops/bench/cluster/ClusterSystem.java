package io.silkkv.ops.bench.cluster;

import io.silkkv.ops.admin.Credentials;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Three server processes of one system on this machine, and what can happen to them. Members are
 * numbered from 0, in the order of the end points. For one thread, but {@link #close}, which may
 * come from any and ends the processes without asking.
 */
interface ClusterSystem extends AutoCloseable {
  /** Servers of each system. */
  int MEMBERS = 3;

  /** How long the servers of a system may take to start. */
  Duration START_LIMIT = Duration.ofMinutes(2);

  /** Ports that a system uses, from its first one on. */
  int PORTS = 30;

  /**
   * A system that is not started yet.
   *
   * @param settings {@code key=value} of SilkKV's nodes
   * @param splitAt first keys of all shards but the first
   */
  static ClusterSystem of(
      String name,
      List<String> settings,
      List<String> splitAt,
      Path root,
      int port,
      Launcher launcher,
      Console console)
      throws IOException {
    if (SilkVariants.isSilkKv(name)) {
      return new SilkSystem(name, settings, root, port, splitAt, launcher, console.nanoClock());
    }
    return switch (name) {
      case "etcd" ->
          new EtcdSystem(
              EtcdSystem.binary(console.environment().getOrDefault("PATH", "")),
              root,
              port,
              console.nanoClock());
      case "rheakv" -> new RheaSystem(root, port, splitAt, launcher, console.nanoClock());
      default -> throw new IllegalArgumentException("no system " + name);
    };
  }

  /** The name on the command line. */
  String name();

  /** Starts all members and waits until they serve. */
  void start() throws IOException, InterruptedException;

  /** host:port for clients, of all members. */
  List<String> endpoints();

  /** What clients need. */
  default Credentials credentials() {
    return Credentials.PLAINTEXT;
  }

  /** Process id of the member that runs now. */
  long pid(int member);

  /** Those of all members. */
  default List<Long> pids() {
    return IntStream.range(0, MEMBERS).mapToObj(this::pid).toList();
  }

  /** Holds all data of a member, and not what it prints. */
  Path dataDirectory(int member);

  /** Ends a member without asking (SIGKILL). */
  void kill(int member) throws InterruptedException;

  /** Starts a killed member again with its data, and waits until it serves. */
  void restart(int member) throws IOException, InterruptedException;

  /** What the servers run with, for the report. */
  SortedMap<String, String> facts();

  /**
   * Bytes that all members have moved so far between memory, disk and each other, by class of
   * traffic; empty for a system that does not tell. Allowed from any thread.
   */
  default SortedMap<String, Double> ioBytes() throws InterruptedException {
    return new TreeMap<>();
  }

  @Override
  void close() throws IOException;
}

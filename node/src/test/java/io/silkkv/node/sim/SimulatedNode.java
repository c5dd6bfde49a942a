package io.silkkv.node.sim;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.scheduler.JobPool;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Call;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.node.NodeCore;
import io.silkkv.node.boot.Closers;
import io.silkkv.node.boot.DirectoryClaim;
import io.silkkv.node.boot.StartSteps;
import io.silkkv.node.cluster.incarnation.FirstStartEndpoint;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.net.transport.CallContexts;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.disk.DiskCalls;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.storage.DataDirectory;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.SimulatedServer;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Shard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One machine of a simulated cluster: its disks, and the product's code in its present process. */
final class SimulatedNode {
  /** Clocks may be so much faster or slower than true time. Leases allow for more. */
  static final double DRIFT = 0.06;

  /** Free bytes with which a node refuses its clients, while logs and flushes go on. */
  static final long IN_RESERVE = 100 << 20;

  /** A disk call that returns sooner must end no node, whatever its clock. */
  private static final Duration HARMLESS_HANG = Duration.ofSeconds(55);

  /** What runs in a process that has started. */
  record Running(Host host, NodeCore core) {
    String peerId() {
      return core.volumes().data().identity().peerId();
    }

    ReplicaServer server() {
      return core.server();
    }

    ShardMapHolder maps() {
      return core.maps();
    }
  }

  final String name;

  /** Disks that were taken out, and may come back. */
  final List<Disk> shelf = new ArrayList<>();

  /** Its {@code cluster.nodes}, from the next start on. */
  List<String> listed;

  private final SimulatedCluster cluster;
  private final World world;
  private final double clockRate;

  /** See {@link SimulatedMount}. */
  private final Map<Path, Long> quotas = new HashMap<>();

  private Disk disk;
  private @Nullable Host host;
  private @Nullable FaultInjectingFileSystem files;
  private @Nullable SimulatedServer server;
  private @Nullable Running running;

  private @Nullable FirstStartEndpoint waiting;
  private long downUntil;

  /** Whether the last process ended by itself, and not by a power cut. */
  private boolean exited;

  private boolean rotted;
  private boolean volumeFailed;

  /** Whether the present process has met an I/O error, after which it may stop itself. */
  private boolean diskFailed;

  private Duration wallOffset;

  private String lastWords = "";

  SimulatedNode(SimulatedCluster cluster, String name) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.name = name;
    this.listed = cluster.layout.listOf(name);
    this.clockRate = 1 + DRIFT * world.any(List.of(-1.0, 0.0, 1.0));
    this.wallOffset = world.between(0, 600_000);
    this.disk = cluster.layout.isFounder(name) ? formatted(name) : blankDisk();
  }

  /** That of a new peer. */
  Disk blankDisk() {
    return formatted("spare-" + Integer.toHexString(world.random().nextInt()));
  }

  private static Disk formatted(String label) {
    Disk blank = Disk.blank(label);
    try {
      for (Path volume : SimulatedMount.VOLUMES) {
        blank.files().createDirectories(volume);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return blank;
  }

  Optional<Running> running() {
    return Optional.ofNullable(running).filter(process -> process.host().isAlive());
  }

  /** What it waits for with its empty disk; empty if it does not. */
  String obstacle() {
    return waiting != null && host != null && running().isEmpty() ? waiting.obstacle() : "";
  }

  /** Starts the node if it is down and may be up, as a service manager would. */
  void supervise() {
    if (host != null && !host.isAlive()) {
      stop(!exited || world.random().nextBoolean(), Duration.ZERO);
    }
    if (host == null && world.now() >= downUntil) {
      Host process = new Host(world, name, clockRate);
      process.setWallClock(wallOffset);
      process.processor().charge(cluster.costs);
      process.disk().set(cluster.diskLatency, cluster.diskLatency);
      FaultInjectingFileSystem faulty = new FaultInjectingFileSystem(disk.files());
      Disk mounted = disk;
      process.diesWhen(faulty::crashed);
      host = process;
      files = faulty;
      exited = false;
      diskFailed = false;
      world.note(name + " starts on the disk " + disk.label());
      NodeConfig config = cluster.layout.config(name, joins(mounted), cluster.isFounded(), listed);
      process.runBlocking(() -> boot(process, mounted, faulty, config));
    }
  }

  /** Ends the process at once, and keeps the node down for a time. */
  void stop(boolean powerCut, Duration time) {
    if (host != null) {
      host.kill();
      // A task that waits in the dead process ends later, and must not clean up.
      files.crashAtMutation(1);
      host = null;
    }
    disk = powerCut ? disk.afterPowerCut(world.random()) : disk.afterKill();
    downUntil = world.now() + time.toNanos();
  }

  /** Sends SIGTERM. */
  void stopGracefully() {
    running()
        .ifPresent(up ->
            up.host()
                .runBlocking(() -> {
                  running = null;
                  up.core().close();
                  exit(up.host());
                }));
  }

  private void exit(Host process) {
    if (process.isAlive()) {
      exited = true;
      process.kill();
      files.crashAtMutation(1);
    }
  }

  /** The power fails right before one of the next changes of a file. */
  void cutPowerSoon() {
    if (host != null) {
      cutPowerAfter(oneOfTheNext(40, call -> call.operation().mutates()));
    }
  }

  /**
   * Holds once, for one of the next calls that fit. The probe's calls would crowd out the others.
   */
  private Predicate<Call> oneOfTheNext(int calls, Predicate<Call> fits) {
    int[] left = {world.random().nextInt(calls)};
    return call -> fits.test(call) && !call.path().endsWith("DISK_PROBE") && left[0]-- == 0;
  }

  /** One of the next operations of a kind fails with an I/O error. */
  void failSoon(Operation operation) {
    failWhen(oneOfTheNext(10, call -> call.operation() == operation));
  }

  /** A volume takes no change for a time, or until the process ends. */
  void failVolume(Path volume, Duration time) {
    volumeFailed = true;
    long end = world.now() + time.toNanos();
    failWhen(
        call -> world.now() < end && call.operation().mutates() && call.path().startsWith(volume));
  }

  void failWhen(Predicate<Call> fault) {
    if (host != null) {
      files.failWhen(call -> {
        boolean fails = fault.test(call);
        if (fails) {
          world.note("I/O error: " + call.operation() + " " + call.path());
          diskFailed = true;
        }
        return fails;
      });
    }
  }

  /** Sees each file operation of the present process, and cuts the power after one that fits. */
  void cutPowerAfter(Predicate<Call> last) {
    FaultInjectingFileSystem mounted = files;
    mounted.failWhen(call -> {
      if (last.test(call)) {
        mounted.crashAtMutation(1);
      }
      return false;
    });
  }

  /** Restarts on another disk, and returns the one that it had. */
  Disk swap(Disk other) {
    stop(false, Duration.ZERO);
    Disk old = disk;
    disk = other;
    return old;
  }

  /**
   * Restarts on an empty disk, with the configuration of a founder. Returns the disk that it had.
   */
  @CanIgnoreReturnValue
  Disk wipe() {
    return swap(formatted("new-" + Integer.toHexString(world.random().nextInt())));
  }

  /** Why the node has last stopped for a cluster that is not its own; empty if it never has. */
  String lastWords() {
    return lastWords;
  }

  /** Lets the caller damage files. From now on the node may report corruption. */
  Rot rot() {
    rotted = true;
    return new Rot(disk.files());
  }

  boolean hasRotted() {
    return rotted;
  }

  /** A table on a dead volume is damaged like one that has rotted. */
  boolean mayMeetDamage() {
    return rotted || volumeFailed;
  }

  /** A file that still waits for its repair, whether the node knows that or not. */
  Optional<Path> corruptFile() {
    return rotted ? new Rot(disk.files()).find() : Optional.empty();
  }

  /** Cuts the power, and checks the files of the node's shards as an operator would. */
  void verifyOffline() {
    List<Long> shards =
        cluster.map().all().stream()
            .filter(shard -> shard.replicaOn(name) != null)
            .map(Shard::shardId)
            .toList();
    stop(true, Duration.ZERO);
    for (long shardId : shards) {
      new Rot(disk.files())
          .verify(shardId)
          .forEach(problem -> world.found(name + " fails its verification: " + problem.message()));
    }
  }

  /** Moves the machine's wall clock, whether the node runs or not. */
  void stepWallClock(Duration step) {
    wallOffset = wallOffset.plus(step);
    running().ifPresent(process -> process.host().setWallClock(wallOffset));
  }

  /** The flushes or compactions of the present process stand still. */
  void stallJobs(JobPool lane, Duration time) {
    running().ifPresent(up -> server.stall(lane, time));
  }

  /**
   * The fsync of a flush does not return for a time. A task cannot stop halfway, so the call is
   * only announced, and no other flush runs meanwhile.
   */
  void hang(Path file, Duration time) {
    running()
        .ifPresent(up -> {
          world.after(time, up.core().volumes().data().mount().announce("fsync", file));
          server.stall(JobPool.FLUSH, time);
          diskFailed |= time.compareTo(HARMLESS_HANG) > 0;
        });
  }

  /** Sets the latency of the disk for the present process. */
  void diskTakes(Duration perRead, Duration perSync) {
    running().ifPresent(up -> up.host().disk().set(perRead, perSync));
  }

  /** Limits the write rate of each engine, for the present process. */
  void limitWrites(long bytesPerSecond) {
    Objects.requireNonNull(server).limitWrites(bytesPerSecond);
  }

  /** Another program fills a volume, and leaves this many bytes. */
  void fill(Path volume, long freeBytes) {
    quotas.put(volume, disk.files().usedBytes(volume) + freeBytes);
  }

  /** Fills all volumes to the last byte, once a job has found space for an SST file. */
  void fillUnderATable(Duration time) {
    Predicate<Call> due =
        oneOfTheNext(
            3,
            call ->
                call.operation() == Operation.CREATE && call.path().toString().endsWith(".sst"));
    failWhen(call -> {
      if (due.test(call)) {
        SimulatedMount.VOLUMES.forEach(volume -> fill(volume, 0));
        world.after(time, this::freeSpace);
      }
      return false;
    });
  }

  void freeSpace() {
    quotas.clear();
  }

  /** No fault of the machine is left or to come. */
  void heal() {
    freeSpace();
    downUntil = 0;
    if (host != null && host.isAlive()) {
      files.heal();
      files.crashAtMutation(Integer.MAX_VALUE);
    }
  }

  private void boot(Host process, Disk mounted, FileSystem faulty, NodeConfig config) {
    var mount = new SimulatedMount(process, new DiskCalls(faulty), mounted.files(), quotas);
    server = new SimulatedServer(process, mounted, this::freeSpace);
    var machine = new SimulatedMachine(process, mount, cluster.ports, server);
    FaultHandler[] faults = new FaultHandler[1];
    faults[0] = new FaultHandler(code -> stopsItself(process, mount, faults[0].fault()));
    try {
      if (waitsInLobby(
          process,
          config,
          machine,
          () -> boot(process, mounted, faulty, config),
          failure -> stopsItself(process, mount, "no start: " + failure))) {
        return;
      }
      NodeCore core = new NodeCore(config, machine, faults[0], new Closers(), StartSteps.NONE);
      if (process.isAlive()) {
        running = new Running(process, core);
        cluster.started(running.peerId(), mounted);
        cluster.ports.listen(process, guarded(core, process), new CallContexts());
        core.maps().onUpdate(cluster::learn);
        core.start();
      }
    } catch (IOException | RuntimeException e) {
      stopsItself(process, mount, "no start: " + Throwables.getStackTraceAsString(e));
    }
  }

  /** A founder has one configuration for all its disks. */
  private boolean joins(Disk mounted) {
    return !cluster.layout.isFounder(name) || mounted.label().startsWith("spare-");
  }

  /** Unlike a real node, it does not block: the hosts of a world share one stack. */
  private boolean waitsInLobby(
      Host process,
      NodeConfig config,
      SimulatedMachine machine,
      Runnable then,
      Consumer<Throwable> failed)
      throws IOException {
    DataDirectory directory = DirectoryClaim.open(config, machine, new IoCounters());
    FirstStartEndpoint lobby = DirectoryClaim.lobby(config, directory, machine, cluster.quiet);
    waiting = lobby;
    if (lobby == null) {
      directory.close();
      return false;
    }

    cluster.ports.listen(process, lobby.services(), new CallContexts());
    var _ =
        lobby
            .start()
            .whenComplete((id, failure) ->
                world.after(
                    Duration.ZERO,
                    () ->
                        process.runBlocking(() -> {
                          try (directory;
                              lobby) {
                            cluster.ports.close(process);
                          } catch (IOException e) {
                            failed.accept(e);
                            return;
                          }
                          if (failure == null) {
                            then.run();
                          } else {
                            failed.accept(failure);
                          }
                        })));
    return true;
  }

  private static List<BindableService> guarded(NodeCore core, Host process) {
    CallCosts costs = new CallCosts(process.processor());
    return core.grpcServices().stream()
        .<BindableService>map(service ->
            () -> ServerInterceptors.intercept(service, core.access(), core.addressee(), costs))
        .toList();
  }

  private void stopsItself(Host process, SimulatedMount mount, String why) {
    // A replica that Raft has removed may end a node that cannot read the map which says so.
    boolean informed =
        running()
            .map(Running::maps)
            .filter(
                maps -> maps.readSinceStart() && maps.map().version() >= cluster.map().version())
            .isPresent();
    boolean excused =
        diskFailed || mount.hasRefusedMetadata() || (!informed && why.contains(" is CLOSED"));
    if ((cluster.hasEarlierIncarnation() && why.contains("was founded twice"))
        || why.contains("this node lists")) {
      lastWords = why;
    } else if (process.isAlive() && !excused) {
      world.found(name + " stops itself: " + why);
    }
    world.show("exits: " + why);
    exit(process);
  }
}

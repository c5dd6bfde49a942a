package io.silkkv.node.sim;

import io.silkkv.engine.EngineSettings;
import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.admission.CallContexts;
import io.silkkv.node.cluster.NodeChannels;
import io.silkkv.node.control.ControlPlane;
import io.silkkv.node.control.NodeListener;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.runtime.EventLoops;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.node.storage.DiskFigures;
import io.silkkv.raftsm.ReplicaServer;
import io.silkkv.raftsm.SimulatedServer;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Feature;
import io.silkkv.router.Link;
import io.silkkv.router.ShardMap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One machine of a simulated cluster: its disks, and the product's code in its present process. */
final class SimulatedNode {
  /** Clocks may be so much faster or slower than true time. Leases allow for more. */
  static final double DRIFT = 0.06;

  private static final Path STORED_MAP = Path.of("/data/SHARD_MAP");
  private static final long DISK_BYTES = 1L << 40;

  /** How much room a disk has. */
  enum Room {
    PLENTY,
    /** Clients are refused. */
    RESERVE,
    /** The log takes nothing either. */
    NONE
  }

  /** What runs in a process that has started. */
  record Running(
      Host host, String peerId, ReplicaServer server, ShardMapHolder maps, ControlPlane plane) {}

  final String name;

  /** Disks that were taken out, and may come back. */
  final List<Disk> shelf = new ArrayList<>();

  private final SimulatedCluster cluster;
  private final World world;
  private final double clockRate;
  private Disk disk;
  private Room room = Room.PLENTY;
  private @Nullable Host host;
  private @Nullable FaultInjectingFileSystem files;
  private @Nullable Running running;
  private @Nullable FaultHandler faults;
  private long downUntil;
  private boolean rotted;
  private Duration wallOffset;

  SimulatedNode(SimulatedCluster cluster, String name) {
    this.cluster = cluster;
    this.world = cluster.world;
    this.name = name;
    this.clockRate = 1 + DRIFT * world.any(List.of(-1.0, 0.0, 1.0));
    this.wallOffset = world.between(0, 600_000);
    this.disk = cluster.layout.first().findNode(name) == null ? blankDisk() : Disk.blank(name);
  }

  /** That of a new peer. */
  Disk blankDisk() {
    return Disk.blank(name + "-" + Integer.toHexString(world.random().nextInt()));
  }

  String peerId() {
    return disk.peerId();
  }

  Optional<Running> running() {
    return Optional.ofNullable(running).filter(process -> process.host().isAlive());
  }

  /** Starts the node if it is down and may be up, as a service manager would. */
  void supervise() {
    if (host != null && !host.isAlive()) {
      stop(true, Duration.ZERO);
    }
    if (host == null && world.now() >= downUntil) {
      Host process = new Host(world, name, clockRate);
      process.setWallClock(wallOffset);
      FaultInjectingFileSystem faulty = new FaultInjectingFileSystem(disk.files());
      Disk mounted = disk;
      process.diesWhen(faulty::crashed);
      host = process;
      files = faulty;
      world.note(name + " starts as " + disk.peerId());
      process.runBlocking(() -> boot(process, mounted, faulty));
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

  /** The power fails right before one of the next changes of a file. */
  void cutPowerSoon() {
    if (host != null) {
      files.crashAtMutation(world.random().nextInt(1, 40));
    }
  }

  /** Sees each file operation of the present process, and cuts the power after one that fits. */
  void cutPowerAfter(Predicate<FaultInjectingFileSystem.Call> last) {
    FaultInjectingFileSystem mounted = files;
    mounted.failWhen(
        call -> {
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

  /** Lets the caller damage files. From now on the node may report corruption. */
  Rot rot() {
    rotted = true;
    return new Rot(disk.files());
  }

  boolean hasRotted() {
    return rotted;
  }

  /** A file that still waits for its repair, whether the node knows that or not. */
  Optional<Path> corruptFile() {
    return rotted ? new Rot(disk.files()).find() : Optional.empty();
  }

  /** Moves the machine's wall clock, whether the node runs or not. */
  void stepWallClock(Duration step) {
    wallOffset = wallOffset.plus(step);
    running().ifPresent(process -> process.host().setWallClock(wallOffset));
  }

  void leave(Room left) {
    room = left;
    running().ifPresent(process -> process.host().run(process.plane()::diskChanged));
  }

  /** No fault of the machine is left or to come. */
  void heal() {
    leave(Room.PLENTY);
    downUntil = 0;
    if (host != null && host.isAlive()) {
      files.crashAtMutation(Integer.MAX_VALUE);
    }
  }

  private void boot(Host process, Disk mounted, FileSystem faulty) {
    try {
      ShardMapHolder maps = storedMap(faulty);
      faults = new FaultHandler(code -> stopsItself(process, maps));
      EventLog events = new EventLog(process.wallClock());
      NodeListener listener = new NodeListener(faults, events, nanos -> {});
      var channels =
          new NodeChannels(
              maps,
              loops(process),
              address -> cluster.ports.connect(process, address),
              process.nanoTime());
      EngineSettings engine = new EngineSettings(cluster.layout.engine());
      SimulatedServer replicas =
          SimulatedServer.start(
              new SimulatedServer.Machine(
                  process, mounted, faulty, () -> room == Room.PLENTY ? DISK_BYTES : 0),
              cluster.layout.server(mounted.peerId()),
              engine,
              listener,
              peerId -> channels.channelOfPeer(peerId, Link.BULK));
      var storage =
          new ControlPlane.Storage(
              replicas.server(),
              listener,
              replicas.resources(),
              engine,
              map -> store(faulty, map),
              this::diskFigures,
              List.of(),
              List::of);
      var settings = cluster.layout.control(name, mounted.peerId());
      var plane =
          new ControlPlane(
              settings, storage, maps, channels, faults, events, new ControlLoop(process));
      if (process.isAlive()) {
        cluster.ports.listen(process, plane.grpcServices(), new CallContexts());
        replicas.server().receiveOnlyIf(bytes -> room != Room.NONE);
        replicas.server().countDowntimeIf(() -> maps.map().allows(Feature.DOWNTIME));
        replicas.server().hintExpiryIf(() -> maps.map().allows(Feature.EXPIRY_HINTS));
        maps.onUpdate(cluster::learn);
        plane.start();
        running = new Running(process, mounted.peerId(), replicas.server(), maps, plane);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A replica that Raft has removed may end a node that cannot read the map which says so. */
  private void stopsItself(Host process, ShardMapHolder maps) {
    boolean uninformed = !maps.readSinceStart() || maps.map().version() < cluster.map().version();
    if (process.isAlive() && !(uninformed && faults.fault().contains(" is CLOSED"))) {
      world.found(name + " stops itself: " + faults.fault());
    }
    process.kill();
  }

  private DiskFigures diskFigures() {
    boolean full = room != Room.PLENTY;
    return new DiskFigures(DISK_BYTES, full ? 1 << 20 : DISK_BYTES / 2, 1 << 30, full, false, 0);
  }

  private static EventLoops loops(Host process) {
    ScheduledExecutorService loop = process.timer("grpc");
    return new EventLoops() {
      @Override
      public Executor current() {
        return loop;
      }

      @Override
      public ScheduledExecutorService loops() {
        return loop;
      }
    };
  }

  private ShardMapHolder storedMap(FileSystem from) throws IOException {
    if (!from.exists(STORED_MAP)) {
      return new ShardMapHolder(cluster.layout.first(), false);
    }
    try (ReadableFile file = from.open(STORED_MAP)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(0, bytes, IoClass.RECOVERY);
      return new ShardMapHolder(
          ShardMap.fromProto(io.silkkv.v1.ShardMap.parseFrom(bytes.array())), true);
    }
  }

  private static void store(FileSystem to, ShardMap map) {
    try {
      new AtomicFile(to, STORED_MAP).write(map.toProto().toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

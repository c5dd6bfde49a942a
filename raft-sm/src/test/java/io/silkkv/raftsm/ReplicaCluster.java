package io.silkkv.raftsm;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.options.EngineSettings;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.propose.ProposalException;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.status.ReplicaEvent;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/**
 * Replica servers, three unless told otherwise, with real engines in this process, connected over
 * loopback.
 */
final class ReplicaCluster implements AutoCloseable {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final List<String> names;
  private final Path directory;
  private RaftSettings settings;
  private final EngineOptions engine;
  private final List<Long> shards;
  private final Map<String, Integer> raftPorts = new TreeMap<>();
  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final List<String> fatals = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  /** What received checkpoints may fill of the disk of each node. */
  private final AtomicLong space = new AtomicLong(Long.MAX_VALUE);

  /** How far the nano clock of the replica servers is ahead. */
  private final AtomicLong skipped = new AtomicLong();

  private int expectedShards = 1;

  private volatile Consumer<ReplicaEvent> observer = event -> {};
  private volatile Consumer<String> afterLogSync = name -> {};

  /** The files of a node that is started from now on. */
  private UnaryOperator<FileSystem> disk = UnaryOperator.identity();

  /** Log syncs that each node has reported. */
  final Map<String, Long> logSyncs = new ConcurrentHashMap<>();

  private final class Listener implements ReplicaListener {
    private final String name;

    Listener(String name) {
      this.name = name;
    }

    @Override
    public void logSynced(long nanos) {
      logSyncs.merge(name, 1L, Long::sum);
      afterLogSync.accept(name);
    }

    @Override
    public void fatal(String what, Throwable cause) {
      synchronized (fatals) {
        fatals.add(name + ": " + what + ": " + cause);
      }
    }

    @Override
    public void event(ReplicaEvent event) {
      synchronized (events) {
        events.add(name + " " + event.kind() + " " + event.shardId() + " " + event.details());
      }
      observer.accept(event);
    }
  }

  /** One node: its resources, its replicas and the gRPC server that gives out checkpoints. */
  private record Node(EngineResources resources, ReplicaServer server, Server grpc) {
    void close() {
      server.close();
      grpc.shutdownNow();
      resources.close();
    }
  }

  ReplicaCluster(Path directory, RaftSettings settings, EngineOptions engine, List<Long> shards)
      throws IOException {
    this(THREE, directory, settings, engine, shards);
  }

  ReplicaCluster(
      List<String> names,
      Path directory,
      RaftSettings settings,
      EngineOptions engine,
      List<Long> shards)
      throws IOException {
    this.names = names;
    this.directory = directory;
    this.settings = settings;
    this.engine = engine;
    this.shards = shards;
    for (String name : names) {
      raftPorts.put(name, TestPorts.one());
    }
  }

  ReplicaCluster startAll() throws IOException {
    for (String name : names) {
      start(name);
    }
    return this;
  }

  /** Nodes that are started from now on have this between them and their disk. */
  void disk(UnaryOperator<FileSystem> between) {
    disk = between;
  }

  /** Nodes that are started from now on expect so many: their log files are smaller. */
  void expectShards(int count) {
    expectedShards = count;
  }

  /** For nodes that are started from now on. */
  void settings(RaftSettings next) {
    settings = next;
  }

  /** Runs on the thread that tells the event. */
  void observe(Consumer<ReplicaEvent> next) {
    observer = next;
  }

  /** Is told the node, on its log's thread and before the sync counts. */
  void afterLogSync(Consumer<String> next) {
    afterLogSync = next;
  }

  void skip(Duration time) {
    skipped.addAndGet(time.toNanos());
  }

  void space(long bytes) {
    space.set(bytes);
  }

  void start(String name) throws IOException {
    startServer(name);
    shards.forEach(shard -> open(name, shard, names));
  }

  /** As a node does that has stored the shard map. */
  void restart(String name) throws IOException {
    startServer(name);
    for (long shard : shards) {
      server(name).expect(groupSpec(shard, names));
      open(name, shard, names);
    }
  }

  private void startServer(String name) throws IOException {
    EngineResources resources =
        EngineResources.create(
            disk.apply(new LocalFileSystem(new IoCounters())),
            64L << 20,
            8L << 20,
            System::nanoTime,
            1);
    ReplicaServer server =
        ReplicaServer.start(
            new ReplicaServerOptions(
                name,
                directory.resolve(name),
                "127.0.0.1",
                raftPorts.get(name),
                settings,
                ReplicaOptions.DEFAULT,
                TransferOptions.DEFAULT,
                expectedShards,
                NodeTls.OFF,
                directory.resolve(name)),
            resources,
            new EngineSettings(engine),
            new Listener(name),
            peer ->
                Optional.ofNullable(channels.get(peer)).orElseThrow(IllegalArgumentException::new),
            Loops.NONE,
            space::get,
            space::get,
            () -> System.nanoTime() + skipped.get());
    Server grpc =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(server.transferService())
            .build()
            .start();
    ManagedChannel old =
        channels.put(
            name,
            NettyChannelBuilder.forAddress("127.0.0.1", grpc.getPort()).usePlaintext().build());
    if (old != null) {
      old.shutdownNow();
    }
    nodes.put(name, new Node(resources, server, grpc));
  }

  /** Opens a replica of a shard, with these members. */
  void open(String name, long shard, List<String> members) {
    server(name).open(groupSpec(shard, members));
  }

  GroupSpec groupSpec(long number, List<String> members) {
    return new GroupSpec(
        new UUID(0x51, number),
        members.stream()
            .map(peer -> new PeerSpec(peer, "127.0.0.1:" + raftPorts.get(peer)))
            .toList());
  }

  List<String> running() {
    return List.copyOf(nodes.keySet());
  }

  void stop(String name) {
    Node node = nodes.remove(name);
    if (node != null) {
      node.close();
    }
  }

  List<String> names() {
    return names;
  }

  /** Where others look for the Raft peer of a node. */
  int raftPort(String name) {
    return raftPorts.get(name);
  }

  List<String> others(String name) {
    return names.stream().filter(other -> !other.equals(name)).toList();
  }

  ReplicaServer server(String name) {
    return nodes.get(name).server;
  }

  ShardReplica replica(String name, long shard) {
    return nodes.get(name).server.replica(shard);
  }

  List<String> fatals() {
    synchronized (fatals) {
      return List.copyOf(fatals);
    }
  }

  /** What happened so far, as text: node, kind, shard, details. */
  List<String> events() {
    synchronized (events) {
      return List.copyOf(events);
    }
  }

  String awaitLeader(long shard) {
    String now = leader(shard);
    if (now != null) {
      return now;
    }
    return Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> leader(shard), name -> name != null);
  }

  private String leader(long shard) {
    return nodes.keySet().stream()
        .filter(name -> replica(name, shard) != null && replica(name, shard).state().ready())
        .findFirst()
        .orElse(null);
  }

  /** Writes through whoever leads; retries what is safe to retry here. */
  CommandResult put(long shard, String key, byte[] value) throws Exception {
    Command command = Command.of(new WriteBatch().put(Slice.utf8(key), Slice.wrap(value)));
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      try {
        return replica(awaitLeader(shard), shard).propose(command).get();
      } catch (ExecutionException e) {
        if (System.nanoTime() > deadline || !(e.getCause() instanceof ProposalException)) {
          throw e;
        }
      }
    }
  }

  /** Proposes at whoever leads until an outcome is known, as a client with a session would. */
  CommandResult write(long shard, Command command) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try {
        return replica(awaitLeader(shard), shard).propose(command).get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof ProposalException refused)
            || (refused.maybeApplied() && command.session() == null)
            || System.nanoTime() > deadline) {
          throw e;
        }
        LockSupport.parkNanos(
            TimeUnit.MILLISECONDS.toNanos(Math.max(1, refused.retryAfterMillis())));
      }
    }
  }

  /** Waits until all running replicas have applied what the leader has. */
  void awaitAllApplied(long shard) {
    long target = replica(awaitLeader(shard), shard).state().committedIndex();
    Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .until(() ->
            nodes.keySet().stream()
                .allMatch(name -> replica(name, shard).state().appliedIndex() >= target));
  }

  /** Keys with their versions and values as text. */
  Map<String, String> content(String name, long shard) {
    Map<String, String> content = new TreeMap<>();
    try (ReadView view = replica(name, shard).engine().view();
        Cursor cursor = view.cursor(null, null)) {
      for (cursor.first(); cursor.valid(); cursor.next()) {
        content.put(cursor.key().toUtf8(), cursor.version() + ":" + cursor.value());
      }
    }
    return content;
  }

  byte[] get(String name, long shard, String key) {
    VersionedValue found = replica(name, shard).engine().get(Slice.utf8(key));
    return found == null ? null : found.value().toByteArray();
  }

  void stopAll() {
    Together.forEach(nodes.values(), Node::close);
    nodes.clear();
  }

  @Override
  public void close() {
    stopAll();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}

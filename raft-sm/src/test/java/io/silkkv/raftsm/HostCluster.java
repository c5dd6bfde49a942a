package io.silkkv.raftsm;

import io.silkkv.engine.io.IoCounters;
import io.silkkv.engine.io.LocalFileSystem;
import io.silkkv.engine.testkit.TestPorts;
import io.silkkv.engine.testkit.Together;
import io.silkkv.raftsm.consensus.ReadGate;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.RaftSettings;
import io.silkkv.raftsm.options.ReplicaOptions;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.ratis.RaftHost;
import io.silkkv.raftsm.ratis.transport.CacheEviction;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.status.ReplicaListener;
import io.silkkv.raftsm.transfer.TransferOptions;
import io.silkkv.raftsm.transport.ReplicationMeter;
import io.silkkv.router.tls.NodeTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.awaitility.Awaitility;

/** Three Raft hosts in this process, connected over loopback, with one group of tally machines. */
public final class HostCluster implements AutoCloseable {
  static final long SHARD = 2;

  private final Path directory;
  private final Function<String, RaftSettings> settings;
  private final GroupSpec spec;
  private final List<Integer> ports = new ArrayList<>();
  private final Map<String, RaftHost> hosts = new TreeMap<>();
  private final Map<String, TallyMachine> machines = new ConcurrentHashMap<>();
  private final List<String> fatals = new ArrayList<>();
  private final AtomicLong callId = new AtomicLong();

  public HostCluster(Path directory, RaftSettings settings) throws IOException {
    this(directory, name -> settings);
  }

  HostCluster(Path directory, Function<String, RaftSettings> settings) throws IOException {
    this.directory = directory;
    this.settings = settings;
    List<PeerSpec> peers = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      ports.add(TestPorts.one());
      peers.add(new PeerSpec("n" + i, "127.0.0.1:" + ports.get(i - 1)));
    }
    spec = new GroupSpec(new UUID(0x51, SHARD), peers);
  }

  public static RaftSettings fast() {
    return TestSettings.withElectionTimeouts(
        RaftSettings.defaults(), Duration.ofMillis(1000), Duration.ofMillis(1500));
  }

  RaftGroupId group() {
    return RaftGroupId.valueOf(spec.groupId());
  }

  GroupSpec spec() {
    return spec;
  }

  public List<String> names() {
    return spec.peers().stream().map(PeerSpec::peerId).toList();
  }

  public List<String> others(String name) {
    return names().stream().filter(other -> !other.equals(name)).toList();
  }

  ReplicaServerOptions options(String name) {
    int port = ports.get(names().indexOf(name));
    return new ReplicaServerOptions(
        name,
        directory.resolve(name),
        "127.0.0.1",
        port,
        settings.apply(name),
        ReplicaOptions.DEFAULT,
        TransferOptions.DEFAULT,
        1,
        NodeTls.OFF,
        directory.resolve(name));
  }

  public HostCluster startAll() throws IOException {
    for (String name : names()) {
      start(name);
    }
    return this;
  }

  RaftHost start(String name) throws IOException {
    return start(name, spec);
  }

  RaftHost start(String name, GroupSpec opened) throws IOException {
    ReplicaListener listener =
        (what, cause) -> {
          synchronized (fatals) {
            fatals.add(name + ": " + what);
          }
        };
    RaftHost host =
        RaftHost.start(
            options(name),
            RaftHost.transport(
                options(name),
                new LocalFileSystem(new IoCounters()),
                Loops.NONE,
                listener,
                new ReplicationMeter(),
                System::nanoTime),
            gid -> machines.compute(name, (n, old) -> new TallyMachine()),
            listener);
    hosts.put(name, host);
    host.open(opened);
    return host;
  }

  void stop(String name) {
    RaftHost host = hosts.remove(name);
    if (host != null) {
      close(host);
    }
  }

  private void close(RaftHost host) {
    RaftServer.Division division = host.transport().division(group());
    if (division != null) {
      CacheEviction.stop(division.getRaftLog());
    }
    host.close();
  }

  public RaftHost host(String name) {
    return hosts.get(name);
  }

  TallyMachine machine(String name) {
    return machines.get(name);
  }

  public List<String> fatals() {
    synchronized (fatals) {
      return List.copyOf(fatals);
    }
  }

  public RaftServer.Division division(String name) {
    try {
      return hosts.get(name).server().getDivision(group());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  ReadGate gate(String name) {
    return hosts.get(name).transport().gate(group());
  }

  public String awaitLeader() {
    return Awaitility.await()
        .pollInterval(Duration.ofMillis(20))
        .until(this::leader, name -> name != null);
  }

  private String leader() {
    return hosts.keySet().stream()
        .filter(name -> division(name).getInfo().isLeaderReady())
        .findFirst()
        .orElse(null);
  }

  RaftClientReply write(String leader, String text) throws IOException {
    return hosts
        .get(leader)
        .server()
        .submitClientRequest(
            RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(RaftPeerId.valueOf(leader))
                .setGroupId(group())
                .setCallId(callId.incrementAndGet())
                .setMessage(Message.valueOf(text))
                .setType(RaftClientRequest.writeRequestType())
                .build());
  }

  /** Without a target, the leader only steps down. */
  public RaftClientReply transfer(String from, String to) throws IOException {
    return hosts
        .get(from)
        .server()
        .transferLeadership(
            new TransferLeadershipRequest(
                ClientId.randomId(),
                RaftPeerId.valueOf(from),
                group(),
                callId.incrementAndGet(),
                RaftPeerId.getRaftPeerId(to),
                5_000));
  }

  void stopAll() {
    Together.forEach(hosts.values(), this::close);
    hosts.clear();
  }

  @Override
  public void close() {
    stopAll();
  }
}

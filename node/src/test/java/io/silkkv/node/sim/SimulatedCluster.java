package io.silkkv.node.sim;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.sim.SimulatedNode.Running;
import io.silkkv.raftsm.GroupReplica;
import io.silkkv.raftsm.sim.Disk;
import io.silkkv.raftsm.sim.Host;
import io.silkkv.raftsm.sim.Ports;
import io.silkkv.raftsm.sim.Processor;
import io.silkkv.raftsm.sim.World;
import io.silkkv.router.Group;
import io.silkkv.router.KvErrors;
import io.silkkv.router.ReplicaRef;
import io.silkkv.router.Shard;
import io.silkkv.router.ShardMap;
import io.silkkv.router.UuidBytes;
import io.silkkv.router.tls.Peer;
import io.silkkv.v1.CertificateId;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The nodes of a simulation, and what an observer who sees all of them knows. */
public final class SimulatedCluster {
  public final World world;
  final Layout layout;

  /** That of the first founder. */
  final NodeConfig config;

  final Ports ports = new Ports();
  final List<SimulatedNode> nodes;

  /** The machine of clients and operators. Nothing happens to it. */
  final Host outside;

  /** Of the processes that start from now on. */
  Processor.Costs costs = Processor.Costs.NONE;

  /** Of each read and log sync, in the processes that start from now on. */
  Duration diskLatency = Duration.ZERO;

  /** How long a node with an empty disk listens before it founds a cluster. */
  Duration quiet = Duration.ZERO;

  /** Each shard that a map has listed, as the first one did. */
  private final Map<Long, Shard> shards = new HashMap<>();

  /** The label of the disk that each Raft peer has started on. */
  private final Map<String, String> disks = new HashMap<>();

  /** The incarnation ids of the clusters that these nodes have been before. */
  private final Set<UUID> earlier = new HashSet<>();

  private ShardMap newest;
  private boolean founded;

  SimulatedCluster(World world, int nodeCount) {
    this(world, Layout.of(world, nodeCount, OptionalInt.empty()));
  }

  SimulatedCluster(World world, Layout layout) {
    this.world = world;
    this.layout = layout;
    this.config = layout.config(layout.nodes().get(0), false, false);
    this.newest = NodeOptions.initialMap(config);
    this.outside = new Host(world, "outside", 1);
    this.nodes = layout.nodes().stream().map(name -> new SimulatedNode(this, name)).toList();
    nodes.forEach(node -> world.every(() -> world.between(100, 2_000), node::supervise));
    if (config.get(Setting.ACCESS_ENFORCE)) {
      ports.identify(this::certificateOf);
    }
  }

  private Peer certificateOf(String machine) {
    if (layout.nodes().contains(machine)) {
      return new Peer.Node(machine);
    }
    return new Peer.Client(
        machine.equals(Users.GUEST) ? machine : "root", CertificateId.getDefaultInstance());
  }

  boolean isFounded() {
    return founded;
  }

  /** Two disks with one peer id could vote twice in a term. */
  void started(String peerId, Disk disk) {
    disks.putIfAbsent(peerId, disk.label());
    if (!isDiskOf(peerId, disk)) {
      world.found("two disks are the peer " + peerId);
    }
  }

  boolean isDiskOf(String peerId, Disk disk) {
    return disk.label().equals(disks.get(peerId));
  }

  /** The node that believes to lead each data shard, where there is one. */
  public Map<Long, String> leaders() {
    Map<Long, String> leaders = new HashMap<>();
    for (Shard shard : newest.shards()) {
      leaderOf(shard.groupNumber())
          .filter(node -> newest.findNode(node.name) != null)
          .ifPresent(node -> leaders.put(shard.shardId(), node.name));
    }
    return leaders;
  }

  /** The newest that any node has read. */
  public ShardMap map() {
    return newest;
  }

  /** The nodes may found their cluster again. Maps of the present one count no more. */
  void forgetIncarnation() {
    earlier.add(newest.incarnationId());
    founded = false;
    shards.clear();
    forgetDisks();
  }

  /** Peer ids repeat in another incarnation. */
  void forgetDisks() {
    disks.clear();
  }

  boolean hasEarlierIncarnation() {
    return !earlier.isEmpty();
  }

  /** A node has read a map. */
  void learn(ShardMap map) {
    if (earlier.contains(map.incarnationId())) {
      return;
    }
    if (!founded || map.version() > newest.version()) {
      founded = true;
      newest = map;
      map.shards().forEach(shard -> shards.putIfAbsent(shard.shardId(), shard));
      world.note("map " + map.version() + ": " + describe(map));
    } else if (map.version() == newest.version() && !map.equals(newest)) {
      world.found("two maps have version " + map.version());
    }
  }

  private static String describe(ShardMap map) {
    return map.groups().stream()
            .map(group ->
                group.number()
                    + ""
                    + map.shardsOf(group.number()).stream().map(Shard::shardId).toList()
                    + group.replicas().stream()
                        .map(each ->
                            each.peerId()
                                + (each.role() == ReplicaRef.Role.VOTER ? "" : " " + each.role()))
                        .toList())
            .toList()
        + " "
        + map.handovers()
        + map.merges()
        + map.splitting().stream().map(Shard::shardId).toList();
  }

  /** With the widest range that it ever had; null before a map lists it. */
  @Nullable Shard firstSeen(long shardId) {
    return shards.get(shardId);
  }

  SimulatedNode node(String name) {
    return nodes.get(layout.nodes().indexOf(name));
  }

  List<Running> running() {
    return nodes.stream().flatMap(node -> node.running().stream()).toList();
  }

  /** The node that believes to lead a group; the first, if there are two. */
  Optional<SimulatedNode> leaderOf(long number) {
    return nodes.stream()
        .filter(node ->
            node.running()
                .map(up -> up.server().group(number))
                .filter(GroupReplica::leads)
                .isPresent())
        .findFirst();
  }

  /** A connection from any machine. Its caller is an admin. */
  public ManagedChannel connect(Host from, String address) {
    return ports.connect(from, address);
  }

  /** A connection from outside. */
  Channel to(SimulatedNode node) {
    return ports.connect(outside, node.name);
  }

  /** Names the session of a new client. */
  public ByteString newClientId() {
    return UuidBytes.of(outside.newId());
  }

  /** Calls any node from outside. */
  public <Q, R> void call(
      MethodDescriptor<Q, R> method, Q request, Consumer<R> answer, Consumer<ErrorDetail> failed) {
    call(to(world.any(nodes)), method, request, answer, failed);
  }

  /** Calls a node from outside. The answer is empty after an error, which goes into the trace. */
  <Q, R> void call(
      SimulatedNode node, MethodDescriptor<Q, R> method, Q request, Consumer<Optional<R>> answer) {
    call(
        to(node),
        method,
        request,
        response -> answer.accept(Optional.of(response)),
        error -> answer.accept(Optional.empty()));
  }

  <Q, R> void call(
      Channel channel,
      MethodDescriptor<Q, R> method,
      Q request,
      Consumer<R> answer,
      Consumer<ErrorDetail> failed) {
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(3, TimeUnit.SECONDS)),
        request,
        new StreamObserver<R>() {
          private @Nullable R response;

          @Override
          public void onNext(R received) {
            response = received;
          }

          @Override
          public void onError(Throwable failure) {
            ErrorDetail error = KvErrors.fromStatus(failure);
            world.note(
                channel.authority() + " " + method.getBareMethodName() + ": " + error.getReason());
            world.show("  " + error.getMessage());
            if (error.getReason() == Reason.DATA_CORRUPT
                && nodes.stream().noneMatch(SimulatedNode::mayMeetDamage)) {
              world.found("a call ended with " + error.getMessage());
            }
            failed.accept(error);
          }

          @Override
          public void onCompleted() {
            answer.accept(response);
          }
        });
  }

  /** Why one replica may not be lost now; empty when every group has three intact voters. */
  Optional<String> weakness() {
    for (Group group : newest.groups()) {
      if (group.changing() || group.replicas().size() < ShardMap.REPLICAS) {
        return Optional.of("group " + group.number() + " is on " + group.replicas());
      }
      for (ReplicaRef replica : group.replicas()) {
        GroupReplica member =
            node(replica.nodeId())
                .running()
                .filter(up ->
                    up.peerId().equals(replica.peerId()) && up.core().state().health().ready())
                .map(up -> up.server().group(group.number()))
                .orElse(null);
        if (member == null
            || !member.intact()
            || !member.members().voters().equals(group.wanted())) {
          return Optional.of(replica.peerId() + " is not ready, or lacks group " + group.number());
        }
      }
    }
    return nodes.stream()
        .flatMap(
            node -> node.corruptFile().map(file -> node.name + " has the corrupt " + file).stream())
        .findFirst();
  }
}

package io.silkkv.raftsm.sim;

import io.silkkv.raftsm.consensus.Consensus;
import io.silkkv.raftsm.consensus.Elections;
import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.group.ShardSetFiles;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.host.VoteBan;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.IncarnationCheck;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.status.ReplicaState;
import io.silkkv.raftsm.transfer.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** A node's Raft library in a {@link World}. {@code ConsensusContract} holds it and Ratis alike. */
public final class ModelConsensus implements Consensus {
  private static final long TICK_MILLIS = 100;

  /** A stream that has lost a message ends after this time. */
  private static final Duration STREAM_SILENCE = Duration.ofMillis(500);

  final Host host;
  final ReplicaServerOptions options;
  final GroupEnvironment environment;
  final LeaderCheck leaderCheck;
  final Elections elections;
  final long startedAt;
  private final Pulse pulse;
  private boolean closed;
  private final Disk disk;
  private final IncarnationCheck incarnation;
  private final ScheduledExecutorService ticker;
  private final SortedMap<Long, ModelGroup> groups = new TreeMap<>();
  private final List<PeriodicTask> tasks = new ArrayList<>();

  /** They stand for the timers of Ratis and gRPC, which never rest. */
  private final List<PeriodicTask> timers = new ArrayList<>();

  private Rest rest = new Rest();
  private long ticks;
  private LongPredicate diskTakes = bytes -> true;

  public ModelConsensus(
      Host host, Disk disk, ReplicaServerOptions options, GroupEnvironment environment)
      throws IOException {
    this.host = host;
    this.disk = disk;
    this.options = options;
    this.environment = environment;
    this.incarnation = environment.listener().incarnation();
    this.ticker = host.timer("raft-watcher");
    this.leaderCheck = new LeaderCheck(this::ask, host.timer("stall-watch"));
    this.startedAt = host.nanoTime().getAsLong();
    ModelPulseLinks links = new ModelPulseLinks(this);
    this.pulse =
        new Pulse(
            options.peerId(),
            links,
            this::members,
            options.raft().electionTimeoutMin(),
            host.timer("pulse"),
            host.nanoTime());
    this.elections =
        new Elections(pulse, host.timer("vacancies"), host.timer("campaigns"), host.nanoTime());
    for (UUID id : disk.logs().keySet()) {
      start(id);
    }
    host.world().raftPorts().put(host.name(), this);
    timers.add(
        new PeriodicTask(
            "the groups", () -> List.copyOf(groups.values()).forEach(ModelGroup::tick)));
    timers.add(new PeriodicTask("the streams of the pulse", links::tick));
    pulse.listen(elections);
    pulse.listen(
        new Pulse.Listener() {
          @Override
          public void passed(Duration elapsed) {
            List.copyOf(groups.values()).forEach(group -> group.passed(elapsed));
          }
        });
    pulse.start();
    var _ =
        ticker.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Set<String> members() {
    Set<String> members = new TreeSet<>();
    groups.values().forEach(group -> members.addAll(group.log.voters().all().keySet()));
    return members;
  }

  @Override
  public Pulse pulse() {
    return pulse;
  }

  boolean isClosed() {
    return closed;
  }

  /** The process that would accept a connection to a peer; null if there is none. */
  @Nullable ModelConsensus reachable(String peerId) {
    UUID own = incarnation.own();
    return host.world().raftPorts().values().stream()
        .filter(each -> each.options.peerId().equals(peerId) && each.host.isAlive() && !each.closed)
        .filter(each -> each.incarnation.admits(own == null ? null : own.toString()))
        .filter(each -> !incarnation.excludes(peerId))
        .findAny()
        .orElse(null);
  }

  private void start(UUID id) throws IOException {
    long number = id.getLeastSignificantBits();
    groups.put(number, new ModelGroup(this, disk.logs().get(id), shardSet(number), ban(number)));
  }

  private ShardSetFiles shardSet(long number) {
    return new ShardSetFiles(environment.files(), number, List.of(options.shardDirectory(number)));
  }

  private VoteBan ban(long number) {
    return new VoteBan(
        number, options.peerId(), environment.files(), options.shardDirectory(number));
  }

  /** A process whose power has failed changes no log any more. */
  private void checkPower() throws IOException {
    if (!host.isAlive()) {
      throw new IOException(host.name() + " has no power");
    }
  }

  @Override
  public RaftGroup open(GroupSpec spec) throws IOException {
    checkPower();
    if (!groups.containsKey(spec.number())) {
      disk.logs().putIfAbsent(spec.groupId(), new ModelLog(Voters.of(spec.peers())));
      start(spec.groupId());
    }
    ModelGroup group = groups.get(spec.number());
    group.beginWith(Voters.of(spec.peers()));
    return group;
  }

  @Override
  public void expect(GroupSpec spec) throws IOException {
    if (!disk.logs().containsKey(spec.groupId())
        && !ReplicaStore.hasData(environment.files(), options.shardDirectory(spec.number()))) {
      ban(spec.number()).lost("its log is missing", Voters.of(spec.peers()).current().keySet());
    }
  }

  @Override
  public void remove(UUID groupId) throws IOException {
    checkPower();
    long number = groupId.getLeastSignificantBits();
    ModelGroup group = groups.remove(number);
    if (group != null) {
      elections.remove(new UUID(0, number));
      group.close();
      group.releaseStores();
    }
    checkPower();
    disk.logs().remove(groupId);
    shardSet(number).delete();
    Directories.delete(environment.files(), options.shardDirectory(number).resolve("vote-ban"));
  }

  /** Hands a message to a peer's member of a group, if that runs at the address. */
  void send(String peerId, String address, long number, Consumer<ModelGroup> delivery) {
    ModelConsensus peer = host.world().raftPorts().get(address.substring(0, address.indexOf(':')));
    UUID own = incarnation.own();
    String named = own == null ? null : own.toString();
    if (peer != null
        && !incarnation.excludes(peerId)
        && peer.options.peerId().equals(peerId)
        && !host.world().isRaftCut(host, peer.host)) {
      boolean _ =
          host.world()
              .send(
                  host,
                  peer.host,
                  () ->
                      Optional.ofNullable(peer.groups.get(number))
                          .filter(group -> group.listens() && peer.incarnation.admits(named))
                          .ifPresent(delivery));
    }
  }

  private CompletableFuture<BitSet> ask(String peerId, List<LeaderCheck.Question> questions) {
    World world = host.world();
    if (LeaderCheck.areOfClients(questions)) {
      pulse.worked();
    }
    ModelConsensus peer = reachable(peerId);
    if (peer == null || world.isRaftCut(host, peer.host)) {
      return CompletableFuture.completedFuture(new BitSet());
    }
    CompletableFuture<BitSet> answer = new CompletableFuture<>();
    Runnable delivery =
        () -> {
          BitSet affirmed = peer.affirm(questions);
          boolean _ = world.send(peer.host, host, () -> answer.complete(affirmed));
        };
    boolean _ = world.send(host, peer.host, delivery);
    world.after(STREAM_SILENCE, () -> host.run(() -> answer.complete(new BitSet())));
    return answer;
  }

  private BitSet affirm(List<LeaderCheck.Question> questions) {
    BitSet affirmed = new BitSet();
    for (int i = 0; i < questions.size(); i++) {
      ModelGroup member = groups.get(questions.get(i).group().getLeastSignificantBits());
      affirmed.set(
          i,
          member != null
              && member.role() != ReplicaState.Role.STOPPED
              && member.term() == questions.get(i).term());
    }
    return affirmed;
  }

  boolean diskTakes(long bytes) {
    return diskTakes.test(bytes);
  }

  @Override
  public Set<Long> running() {
    return groups.keySet();
  }

  @Override
  public Set<UUID> onDisk() {
    return new TreeSet<>(disk.logs().keySet());
  }

  @Override
  public boolean hasFiles(long number) throws IOException {
    Path directory = options.shardDirectory(number);
    return environment.files().exists(directory.resolve("roster"))
        || environment.files().exists(directory.resolve("vote-ban"));
  }

  @Override
  public void introduce(List<PeerSpec> peers) {
    // No node moves.
  }

  @Override
  public void receiveOnlyIf(LongPredicate takes) {
    diskTakes = takes;
  }

  private void tick() {
    timers.forEach(PeriodicTask::run);
    if (!rest.isResting() || ++ticks % (Rest.TICK.toMillis() / TICK_MILLIS) == 0) {
      tasks.forEach(PeriodicTask::run);
    }
  }

  @Override
  public void follow(Rest given) {
    rest = given;
  }

  @Override
  public void everyTick(String name, Runnable task) {
    tasks.add(new PeriodicTask(name, task));
  }

  @Override
  public void beginClose() {
    pulse.stop();
    ticker.shutdown();
  }

  @Override
  public void close() {
    closed = true;
    groups.values().forEach(ModelGroup::close);
  }
}

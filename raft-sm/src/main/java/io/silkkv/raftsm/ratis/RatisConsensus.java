package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.consensus.Consensus;
import io.silkkv.raftsm.consensus.RaftGroup;
import io.silkkv.raftsm.host.GroupEnvironment;
import io.silkkv.raftsm.member.GroupSpec;
import io.silkkv.raftsm.member.PeerSpec;
import io.silkkv.raftsm.options.ReplicaServerOptions;
import io.silkkv.raftsm.pulse.Pulse;
import io.silkkv.raftsm.ratis.log.LogBudget;
import io.silkkv.raftsm.ratis.transport.RaftTransport;
import io.silkkv.raftsm.rollback.MarkStore;
import io.silkkv.raftsm.rollback.RollbackDetector;
import io.silkkv.raftsm.runtime.Loops;
import io.silkkv.raftsm.runtime.Rest;
import io.silkkv.raftsm.transport.ReplicationMeter;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;

/** Apache Ratis, with the checks of its files that it does not make itself. Thread-safe. */
public final class RatisConsensus implements Consensus {
  private final ReplicaServerOptions options;
  private final GroupEnvironment environment;
  private final FileSystem files;
  private final StartingGroups disk;
  private final LogBudget logBudget;
  private final RaftTransport transport;
  private final RollbackDetector rollbacks;

  /** The newest state machine of each group; Ratis may make a second one. */
  private final ConcurrentMap<Long, KvStateMachine> machines = new ConcurrentHashMap<>();

  private final RaftHost host;

  /**
   * See {@link Consensus.Starter}.
   *
   * @param serving the loops that serve this node's clients
   */
  public RatisConsensus(
      ReplicaServerOptions options,
      GroupEnvironment environment,
      ReplicationMeter meter,
      LongSupplier logSpace,
      Loops serving)
      throws IOException {
    this.options = options;
    this.environment = environment;
    this.files = environment.files();
    this.disk = new StartingGroups(files, options);
    this.logBudget =
        new LogBudget(
            options.raft().preservedEntries(),
            options.raft().keptLog(),
            Runtime.getRuntime().maxMemory(),
            logSpace,
            environment.nanoTime());
    this.transport =
        RaftHost.transport(
            options, files, serving, environment.listener(), meter, environment.nanoTime());
    this.rollbacks =
        new RollbackDetector(
            options.peerId(),
            MarkStore.open(files, options.dataDirectory()),
            environment.listener(),
            transport.blocking());
    transport.marks().serve(rollbacks);
    disk.prepareAll();
    this.host = RaftHost.start(options, transport, this::newMachine, environment.listener());
    for (RaftGroupId id : host.server().getGroupIds()) {
      watch(host.server().getDivision(id));
    }
    rollbacks.start();
    host.everyTick("marking how far the peers have come", rollbacks::tick);
    host.everyTick(
        "looking after the groups", () -> machines.values().forEach(KvStateMachine::tick));
    // Their first elections are a timeout away.
    machines.values().forEach(machine -> machine.member().enforce());
  }

  private void watch(RaftServer.Division division) {
    rollbacks.add(
        division.getMemberId().getGroupId().getUuid().getLeastSignificantBits(),
        new MarkedDivision((KvStateMachine) division.getStateMachine(), division));
  }

  private StateMachine newMachine(RaftGroupId group) {
    long number = group.getUuid().getLeastSignificantBits();
    KvStateMachine machine =
        new KvStateMachine(
            number,
            ReplicaFiles.of(files, options, group.getUuid()),
            new RaftMember(group, transport, environment.listener(), environment.nanoTime()),
            environment);
    KvStateMachine before = machines.put(number, machine);
    if (before != null) {
      before.releaseStores();
    }
    return machine;
  }

  @Override
  public RaftGroup open(GroupSpec spec) throws IOException {
    if (!machines.containsKey(spec.number())) {
      disk.prepare(
          spec, spec.peers().isEmpty() && environment.stores().find(spec.number()) != null);
    }
    var division = host.open(spec);
    KvStateMachine machine = Objects.requireNonNull(machines.get(spec.number()));
    watch(division);
    machine.logIsOpen(division, logBudget);
    transport.exchangeLag(RaftGroupId.valueOf(spec.groupId()), machine.group().lag());
    machine.member().enforce();
    return new RatisGroup(
        machine,
        division,
        transport,
        transport.gate(RaftGroupId.valueOf(spec.groupId())),
        new RaftLogSink(machine.toString(), division));
  }

  @Override
  public void expect(GroupSpec spec) throws IOException {
    disk.expect(spec);
  }

  @Override
  public void remove(UUID groupId) throws IOException {
    long number = groupId.getLeastSignificantBits();
    Optional<KvStateMachine> machine = Optional.ofNullable(machines.get(number));
    rollbacks.remove(number);
    machine.ifPresent(KvStateMachine::beginClose);
    host.remove(RaftGroupId.valueOf(groupId));
    machines.remove(number);
    machine.ifPresent(KvStateMachine::releaseStores);
    ReplicaFiles.of(files, options, groupId).delete(files);
  }

  @Override
  public Set<Long> running() {
    return Collections.unmodifiableSet(machines.keySet());
  }

  @Override
  public Set<UUID> onDisk() throws IOException {
    return disk.onDisk();
  }

  @Override
  public boolean hasFiles(long number) throws IOException {
    return ReplicaFiles.areIn(files, options.shardDirectory(number));
  }

  @Override
  public Pulse pulse() {
    return transport.pulse();
  }

  @Override
  public void introduce(List<PeerSpec> peers) {
    transport.introduce(peers);
  }

  @Override
  public void receiveOnlyIf(LongPredicate diskTakes) {
    transport.receiveOnlyIf(diskTakes);
  }

  @Override
  public void follow(Rest rest) {
    host.follow(rest);
  }

  @Override
  public void everyTick(String name, Runnable task) {
    host.everyTick(name, task);
  }

  @Override
  public void beginClose() {
    host.beginClose();
  }

  @Override
  public void close() {
    rollbacks.close();
    machines.values().forEach(KvStateMachine::beginClose);
    host.close();
  }
}

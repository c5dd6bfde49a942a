package io.silkkv.node;

import io.silkkv.node.api.PlacementService;
import io.silkkv.node.boot.Options;
import io.silkkv.node.config.ClusterSettings;
import io.silkkv.node.config.Setting;
import io.silkkv.node.control.MemberTasks;
import io.silkkv.node.fault.FaultHandler;
import io.silkkv.node.figures.LoadSampler;
import io.silkkv.node.health.Successors;
import io.silkkv.node.member.Coordinator;
import io.silkkv.node.member.FlushStagger;
import io.silkkv.node.member.GroupChanger;
import io.silkkv.node.member.Joiner;
import io.silkkv.node.member.RosterChanger;
import io.silkkv.node.placement.Journal;
import io.silkkv.node.placement.Placer;
import io.silkkv.node.rpc.DataPlane;
import io.silkkv.node.shard.MapWriter;
import io.silkkv.node.shard.Migration;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import io.silkkv.router.Shard;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The third stage of a {@link NodeCore}: the reconcilers that make replicas and leaders follow the
 * shard map, and the placement that changes the map. Thread-safe.
 */
final class MemberWiring {
  /** How long leaders must have stayed where they are before one is moved for balance. */
  private static final Duration LEADERS_CALM = Duration.ofSeconds(10);

  private final ReplicaWiring base;
  private final ServingWiring serving;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final DataPlane data;
  private final LongSupplier nanoTime;
  private final Migration migration;

  final Placer placer;
  final Successors successors;

  /** Set by {@link #start}. */
  private volatile @Nullable MemberTasks members;

  MemberWiring(ReplicaWiring base, ServingWiring serving, FaultHandler faults) {
    this.base = base;
    this.serving = serving;
    maps = base.maps;
    replicas = base.replicas;
    data = serving.data;
    nanoTime = base.loop.nanoTime();

    Journal journal = new Journal(base.events::add, base.loop.platform().wallClock());
    int groups = base.config.get(Setting.CLUSTER_GROUPS);
    placer = new Placer(base.client::figures, journal, LEADERS_CALM, groups, nanoTime);
    migration = new Migration(maps, data.mapWriter(), faults);
    successors = new Successors(maps, base.peers::recent, base.loop);
    base.listener.choose(successors);
  }

  PlacementService placementService() {
    var self =
        new PlacementService.Self(
            base.nodeId, base.config.get(Setting.NODE_ZONE), ClusterSettings.givenIn(base.config));
    var sampler = new LoadSampler(replicas, data.loads(), nanoTime);
    return new PlacementService(
        self, replicas, maps, placer, sampler, data.mapWriter(), base.client);
  }

  /** Starts the reconcilers, and wakes them whenever something has changed. */
  void start() {
    MemberTasks tasks = base.closers.add("reconcilers", new MemberTasks(parts(), base.loop));
    members = tasks;
    maps.onUpdate(map -> tasks.wake());
    base.listener.tellChanges(
        () -> {
          data.wakeCalls();
          tasks.wake();
        });
    base.listener.tellRosters(tasks::rosterChanged);
    base.disks.whenChanged(tasks::wakeRoom);
    // For what has changed since their first steps.
    tasks.wake();
  }

  private MemberTasks.Parts parts() {
    MapWriter writer = data.mapWriter();
    Joiner joiner =
        new Joiner(
            Options.info(base.config.self(), base.peerId),
            maps,
            writer,
            base.peers,
            data::refreshMap);
    serving.state.require("member", "known to the cluster", joiner::problem);
    Predicate<Shard> hasRoom = shard -> serving.space.noRoom(shard).isEmpty();
    return new MemberTasks.Parts(
        base.keeper,
        joiner,
        new GroupChanger(base.peerId, maps, replicas, base.peers, successors, data::readMap),
        soon -> new RosterChanger(maps, replicas, hasRoom, data::refreshMap, soon),
        migration,
        new Coordinator(maps, writer, base.peers, placer, base.loop.lane(), nanoTime),
        () -> base.resources.staggerFlushes(FlushStagger.share(maps.map(), base.peerId)),
        serving.space);
  }

  /** Stops the reconcilers, if they have started. */
  void stop() {
    Optional.ofNullable(members).ifPresent(MemberTasks::close);
  }
}

package io.silkkv.node;

import io.silkkv.node.boot.NodeOptions;
import io.silkkv.node.cluster.leader.LeaderTransfer;
import io.silkkv.node.cluster.load.LoadSampler;
import io.silkkv.node.cluster.map.MapWriter;
import io.silkkv.node.cluster.map.Migration;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.Coordinator;
import io.silkkv.node.cluster.member.FlushStagger;
import io.silkkv.node.cluster.member.GroupChanger;
import io.silkkv.node.cluster.member.Joiner;
import io.silkkv.node.cluster.member.MemberTasks;
import io.silkkv.node.cluster.member.ShardSetChanger;
import io.silkkv.node.cluster.placement.Journal;
import io.silkkv.node.cluster.placement.Placer;
import io.silkkv.node.observe.admin.PlacementService;
import io.silkkv.node.platform.config.ClusterSettings;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.router.NodeInfo;
import io.silkkv.router.Shard;
import io.silkkv.v1.GetFiguresRequest;
import io.silkkv.v1.GetFiguresResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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

  private final Executor surveys;
  final Placer placer;
  final PlacementService placement;
  final LeaderTransfer successors;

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
    placer =
        new Placer(
            this::figures,
            journal,
            base.view::heardAt,
            base.view::isSilent,
            LEADERS_CALM,
            groups,
            nanoTime);
    migration = new Migration(maps, data.mapWriter(), faults);
    successors = new LeaderTransfer(maps, base.peers::recent, base.loop);
    base.listener.choose(successors);
    surveys = base.loop.serialExecutor();
    placement = placementService();
  }

  /** Asks one node at a time, and this one without its event loops. */
  private CompletableFuture<Optional<GetFiguresResponse>> figures(
      NodeInfo node, GetFiguresRequest what) {
    return CompletableFuture.completedFuture(what)
        .thenComposeAsync(
            request ->
                node.nodeId().equals(base.nodeId)
                    ? CompletableFuture.supplyAsync(
                        () -> Optional.of(placement.figures(request)), surveys)
                    : base.client.statistics(node, request),
            base.loop::spread)
        .exceptionally(_ -> Optional.empty());
  }

  private PlacementService placementService() {
    var self =
        new PlacementService.Self(
            base.nodeId, base.config.get(Setting.NODE_ZONE), ClusterSettings.givenIn(base.config));
    var sampler = new LoadSampler(replicas, data.loads(), nanoTime);
    return new PlacementService(
        self, replicas, maps, placer, sampler, data.mapWriter(), base.client);
  }

  /**
   * Starts the reconcilers, and wakes them whenever something has changed.
   *
   * @param changed is told then too; must not wait
   */
  void start(Runnable changed) {
    MemberTasks tasks = base.closers.add("reconcilers", new MemberTasks(parts(), base.loop));
    members = tasks;
    maps.onUpdate(map -> {
      base.loop.rest().end();
      tasks.wake();
      changed.run();
    });
    base.listener.onChange(() -> {
      data.wakeCalls();
      tasks.wake();
      changed.run();
    });
    base.listener.onShardSetChange(tasks::shardSetChanged);
    base.disks.whenChanged(() -> {
      tasks.wakeSpace();
      changed.run();
    });
    base.view.onChange(tasks::wakeSpace);
    // For what has changed since their first steps.
    tasks.wake();
  }

  private MemberTasks.Parts parts() {
    MapWriter writer = data.mapWriter();
    Joiner joiner =
        new Joiner(
            NodeOptions.info(base.config.self(), base.peerId),
            maps,
            writer,
            base.peers,
            data::refreshMap);
    serving.state.require("member", "known to the cluster", joiner::problem);
    Predicate<Shard> hasSpace = shard -> serving.space.noSpace(shard).isEmpty();
    return new MemberTasks.Parts(
        base.keeper,
        joiner,
        new GroupChanger(base.peerId, maps, replicas, base.peers, successors, data::readMap),
        soon -> new ShardSetChanger(maps, replicas, hasSpace, data::refreshMap, soon),
        migration,
        new Coordinator(
            maps,
            writer,
            base.peers,
            base.view::statuses,
            placer,
            base.loop.serialExecutor(),
            nanoTime),
        () -> base.resources.staggerFlushes(FlushStagger.share(maps.map(), base.peerId)),
        serving.space);
  }

  /** Stops the reconcilers, if they have started. */
  void stop() {
    Optional.ofNullable(members).ifPresent(MemberTasks::close);
  }
}

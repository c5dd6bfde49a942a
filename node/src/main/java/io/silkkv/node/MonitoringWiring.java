package io.silkkv.node;

import com.google.common.collect.ImmutableSet;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.cluster.leader.LeaderEviction;
import io.silkkv.node.cluster.map.ReplicaDirectory;
import io.silkkv.node.cluster.map.ShardMapHolder;
import io.silkkv.node.cluster.member.OperationProgress;
import io.silkkv.node.net.admission.Foreground;
import io.silkkv.node.observe.admin.AdminService;
import io.silkkv.node.observe.admin.OwnReport;
import io.silkkv.node.observe.admin.StatusInputs;
import io.silkkv.node.observe.admin.StatusReport;
import io.silkkv.node.observe.console.ClusterConsole;
import io.silkkv.node.observe.console.ConsoleQueries;
import io.silkkv.node.observe.console.VitalsService;
import io.silkkv.node.observe.health.HealthMonitor;
import io.silkkv.node.observe.health.HealthSampler;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.node.observe.metrics.NodeMeters;
import io.silkkv.node.observe.metrics.NodeMetrics;
import io.silkkv.node.observe.metrics.PlacementMeters;
import io.silkkv.node.observe.metrics.SampleMeters;
import io.silkkv.node.observe.recorder.DiagnosticsService;
import io.silkkv.node.observe.recorder.FlightRecorder;
import io.silkkv.node.observe.recorder.IntervalBuilder;
import io.silkkv.node.observe.recorder.RecordingFiles;
import io.silkkv.node.observe.sample.NodeSampler;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.Setting;
import io.silkkv.node.platform.control.ControlLoop;
import io.silkkv.node.platform.log.EventLog;
import io.silkkv.node.serve.ready.NodeState;
import io.silkkv.node.serve.rpc.DataPlane;
import io.silkkv.v1.NodeStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The last stage of a {@link NodeCore}: the samples of the node's statistics, and all that reads
 * them: its status, metrics, recording and console, and the detection of slow nodes. Thread-safe.
 */
final class MonitoringWiring {
  private final ReplicaWiring base;
  private final ServingWiring serving;
  private final MemberWiring members;
  private final NodeConfig config;
  private final String nodeId;
  private final ShardMapHolder maps;
  private final ReplicaDirectory replicas;
  private final NodeVolumes volumes;
  private final EventLog events;
  private final ControlLoop loop;
  private final DataPlane data;
  private final NodeState state;
  private final HealthMonitor health;

  private final StatusReport status;
  private final FlightRecorder recorder;
  private final IntervalBuilder intervals;

  final NodeSampler sampler;
  final VitalsService vitals;
  final OwnReport report;

  MonitoringWiring(ReplicaWiring base, ServingWiring serving, MemberWiring members) {
    this.base = base;
    this.serving = serving;
    this.members = members;
    config = base.config;
    nodeId = base.nodeId;
    maps = base.maps;
    replicas = base.replicas;
    volumes = base.volumes;
    events = base.events;
    loop = base.loop;
    data = serving.data;
    state = serving.state;
    health = serving.health;

    sampler = base.closers.add("sampler", sampler());
    status =
        new StatusReport(
            inputs(), replicas, maps, state, serving.contact::leaderless, data, loop.nanoTime());
    report = new OwnReport(status, health::report, base.view, sampler.thread());
    base.view.follow(base.server.pulse(), data.mapWriter()::here, sampler.thread());
    recorder = recorder();
    vitals = new VitalsService(status);
    intervals =
        new IntervalBuilder(
            recorder, data.counters(), data.loads().hotKeys(), health.roundTrips(), loop);
  }

  private NodeSampler sampler() {
    return new NodeSampler(
        new NodeSampler.Sources(
            base.machine,
            config.capacity().processors(),
            data.counters(),
            replicas,
            base.server,
            base.resources,
            volumes.io(),
            base.disks,
            base.listener.syncTimes()));
  }

  private StatusInputs inputs() {
    return new StatusInputs(
        nodeId,
        base.peerId,
        sampler::last,
        sampler::now,
        events::recent,
        base.engine,
        config.capacity().processors(),
        serving.backups);
  }

  private FlightRecorder recorder() {
    var files =
        new RecordingFiles(
            volumes.data().mount(),
            volumes.data().root().resolve("diagnostics"),
            volumes.sizes().diagnosticsBytes());
    var made = new FlightRecorder(files, config.get(Setting.REQUESTS_SLOW_MILLIS) > 0);
    events.tell(made::add);
    data.counters().waits().slowLog().tell(made::add);
    return made;
  }

  AdminService adminService() {
    return new AdminService(inputs(), replicas, maps, status, data, base.client, loop);
  }

  DiagnosticsService diagnosticsService() {
    return new DiagnosticsService(recorder, config::describe, loop);
  }

  /** Begins to take samples, to record them, and to compare the node with its neighbours. */
  void start() {
    watchHealth();
    sampler.start(
        health::isBusy,
        loop.rest()::isResting,
        List.of(
            _ -> base.view.round(loop.rest().isResting()),
            _ -> serving.contact.tick(),
            health::read,
            report::read,
            intervals::read,
            _ -> loop.rest().review(isCalm())));
  }

  /** Whether neither this node nor one that it watches has work or trouble. */
  private boolean isCalm() {
    Collection<NodeStatus> statuses = base.view.statuses().values();
    return !health.isBusy()
        && statuses.size() > base.view.watched().size()
        && statuses.stream().allMatch(MonitoringWiring::isCalm)
        && !OperationProgress.isAwaited(maps.map())
        && data.callsInFlight() == 0
        && data.views().open() == 0
        && replicas.withIntents().isEmpty();
  }

  private static boolean isCalm(NodeStatus node) {
    return node.getReady()
        && !Foreground.isActiveAt(node)
        && !node.getDisk().getFull()
        && node.getGroupsList().stream()
            .allMatch(group ->
                group.getWhole()
                    && !group.getLeaderNodeId().isEmpty()
                    && !group.getRole().equals("CLOSED"));
  }

  private void watchHealth() {
    var eviction =
        new LeaderEviction(health::verdict, replicas, maps, members.successors, loop.nanoTime());
    var steps =
        loop.blocking(
            "evacuation",
            Duration.ofSeconds(1),
            () -> LeaderEviction.isDue(health.verdict()),
            eviction::step);
    base.listener.onAbdication(health::abdicated);
    state.require("disks and engines", "keep up", health::problem);
    var sensors =
        new HealthSampler(
            data.counters().waits().pauses(),
            base.disks::takeReads,
            base.machine.eventLoops()::takeLongestLagNanos,
            replicas::replicas,
            config.capacity().processors());
    LongSupplier calls = data.background().foreground()::calls;
    health.start(new HealthMonitor.Feed(sampler.thread(), sensors, calls, steps::wake));
  }

  /** Records the interval that a stop cuts short. */
  void finishRecording() {
    intervals.finish(sampler.now());
  }

  void bindTo(NodeMetrics metrics) {
    SampleMeters.add(metrics.of(sampler::now));
    NodeMeters meters = new NodeMeters(metrics);
    meters.add(base.resources, volumes.io());
    meters.add(base.server);
    meters.add(data);
    meters.add(state, ImmutableSet.of(volumes.data().root(), volumes.logs().root()));
    serving.access.bindTo(metrics.registry());
    new PlacementMeters(members.placer).bindTo(metrics);
    serving.watches.bindTo(metrics.registry());
    serving.backups.bindTo(metrics.registry());
  }

  AdminHttp.Pages pages(NodeMetrics metrics) {
    return new AdminHttp.Pages(
        state::health,
        status::now,
        events::recent,
        data.counters().waits().slowLog()::recent,
        metrics::scrape);
  }

  ClusterConsole console() {
    var questions =
        new ConsoleQueries(
            nodeId, vitals, base.client, members.placer.liveness(), loop.platform().wallClock());
    return new ClusterConsole(
        nodeId, maps::map, questions, loop.platform().wallClock(), loop.nanoTime());
  }
}

package io.silkkv.node;

import com.google.common.collect.ImmutableSet;
import io.silkkv.node.admin.AdminHttp;
import io.silkkv.node.admin.EventLog;
import io.silkkv.node.admin.NodeMetrics;
import io.silkkv.node.api.AdminService;
import io.silkkv.node.api.Meters;
import io.silkkv.node.api.NodeFacts;
import io.silkkv.node.api.SampleMeters;
import io.silkkv.node.api.StatusReport;
import io.silkkv.node.boot.NodeVolumes;
import io.silkkv.node.config.NodeConfig;
import io.silkkv.node.config.Setting;
import io.silkkv.node.console.ClusterConsole;
import io.silkkv.node.console.Questions;
import io.silkkv.node.console.VitalsService;
import io.silkkv.node.control.NodeState;
import io.silkkv.node.health.Evacuation;
import io.silkkv.node.health.HealthMonitor;
import io.silkkv.node.health.Sensors;
import io.silkkv.node.placement.PlacementMeters;
import io.silkkv.node.recorder.DiagnosticsService;
import io.silkkv.node.recorder.Pulse;
import io.silkkv.node.recorder.Recorder;
import io.silkkv.node.recorder.RecordingFiles;
import io.silkkv.node.rpc.DataPlane;
import io.silkkv.node.runtime.ControlLoop;
import io.silkkv.node.sample.Sampler;
import io.silkkv.node.shard.ReplicaDirectory;
import io.silkkv.node.shard.ShardMapHolder;
import java.time.Duration;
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
  private final Recorder recorder;
  private final Pulse pulse;

  final Sampler sampler;
  final VitalsService vitals;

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
            facts(), replicas, maps, state, serving.contact::leaderless, data, loop.nanoTime());
    recorder = recorder();
    vitals = new VitalsService(data.counters(), status, events::recent, recorder);
    pulse = new Pulse(recorder, data.counters(), data.loads().hotKeys(), health.roundTrips(), loop);
  }

  private Sampler sampler() {
    return new Sampler(
        new Sampler.Sources(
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

  private NodeFacts facts() {
    return new NodeFacts(
        nodeId,
        base.peerId,
        sampler::last,
        sampler::now,
        events::recent,
        base.engine,
        config.capacity().processors(),
        serving.backups);
  }

  private Recorder recorder() {
    var files =
        new RecordingFiles(
            volumes.data().mount(),
            volumes.data().root().resolve("diagnostics"),
            volumes.sizes().diagnosticsBytes());
    var made = new Recorder(files, config.get(Setting.REQUESTS_SLOW_MILLIS) > 0);
    events.tell(made::add);
    data.counters().waits().slowLog().tell(made::add);
    return made;
  }

  AdminService adminService() {
    return new AdminService(facts(), replicas, maps, status, data, base.client, loop);
  }

  DiagnosticsService diagnosticsService() {
    return new DiagnosticsService(recorder, config::describe, loop);
  }

  /** Begins to take samples, to record them, and to compare the node with its neighbours. */
  void start() {
    watchHealth();
    sampler.start(health::isComparing, List.of(health::read, pulse::read));
  }

  private void watchHealth() {
    var evacuation =
        new Evacuation(health::verdict, replicas, maps, members.successors, loop.nanoTime());
    var steps =
        loop.blocking(
            "evacuation",
            Duration.ofSeconds(1),
            () -> Evacuation.isDue(health.verdict()),
            evacuation::step);
    base.listener.tellAbdications(health::abdicated);
    state.require("disks and engines", "keep up", health::problem);
    var sensors =
        new Sensors(
            data.counters().waits().pauses(),
            base.disks::takeReads,
            base.machine.eventLoops()::takeLongestLagNanos,
            replicas::replicas,
            config.capacity().processors());
    LongSupplier calls = data.background().foreground()::calls;
    health.start(
        new HealthMonitor.Feed(
            sampler.thread(), sensors, calls, serving.contact::isLost, steps::wake));
  }

  /** Records the interval that a stop cuts short. */
  void finishRecording() {
    pulse.finish(sampler.now());
  }

  void bindTo(NodeMetrics metrics) {
    SampleMeters.add(metrics.of(sampler::now));
    Meters meters = new Meters(metrics);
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
        new Questions(
            nodeId, vitals, base.client, members.placer.attendance(), loop.platform().wallClock());
    return new ClusterConsole(
        nodeId, maps::map, questions, loop.platform().wallClock(), loop.nanoTime());
  }
}

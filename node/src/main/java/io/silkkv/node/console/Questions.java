package io.silkkv.node.console;

import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.cluster.Recordings;
import io.silkkv.node.diagnosis.Inquiry;
import io.silkkv.node.placement.Attendance;
import io.silkkv.router.Link;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Sighting;
import io.silkkv.v1.Vitals;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a console asks of the nodes. Thread-safe. */
public record Questions(
    String self, VitalsService own, PeerClient peers, Attendance attendance, InstantSource clock)
    implements ClusterConsole.Sources {
  private static final long SECONDS = 3;
  private static final Duration READING = Duration.ofSeconds(10);

  @Override
  public CompletableFuture<Vitals> vitals(String nodeId) {
    CompletableFuture<Vitals> answer =
        nodeId.equals(self)
            ? CompletableFuture.completedFuture(own.vitals())
            : peers.vitals(nodeId, SECONDS);
    return answer.thenCompose(
        vitals ->
            vitals.hasRecent()
                ? CompletableFuture.completedFuture(vitals)
                : withRecording(nodeId, vitals));
  }

  /** For a node of 0.5.0. If it cannot read its recording, it still answers. */
  private CompletableFuture<Vitals> withRecording(String nodeId, Vitals vitals) {
    var request = Series.wanted().setFromMillisAgo(ClusterConsole.LIVE.toMillis()).build();
    return recordings(Duration.ofSeconds(SECONDS))
        .recording(nodeId, request)
        .thenApply(found -> vitals.toBuilder().setRecent(found.recording()).build())
        .exceptionally(failure -> vitals);
  }

  @Override
  public List<Sighting> sightings() {
    return attendance.sightings();
  }

  @Override
  public Inquiry.Source recordings() {
    return recordings(READING);
  }

  private Recordings recordings(Duration deadline) {
    return new Recordings(node -> peers.channels().channel(node, Link.BULK), deadline, clock);
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    var request = ExplainPlacementRequest.newBuilder().setWithoutShards(!withShards).build();
    return peers.explain(self, request, SECONDS);
  }
}

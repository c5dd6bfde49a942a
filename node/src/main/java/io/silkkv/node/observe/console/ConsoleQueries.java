package io.silkkv.node.observe.console;

import io.silkkv.node.cluster.peer.PeerClient;
import io.silkkv.node.cluster.placement.NodeLiveness;
import io.silkkv.node.observe.diagnosis.Inquiry;
import io.silkkv.node.observe.diagnosis.RecordingClient;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.GetRecordingRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Recording;
import io.silkkv.v1.Sighting;
import io.silkkv.v1.Vitals;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls by which a console gets its data from the nodes. Thread-safe. */
public record ConsoleQueries(
    String self, VitalsService own, PeerClient peers, NodeLiveness liveness, InstantSource clock)
    implements ClusterConsole.Sources {
  private static final long SECONDS = 3;
  private static final Duration READING = Duration.ofSeconds(10);

  @Override
  public CompletableFuture<NodeStatus> status(String nodeId) {
    return nodeId.equals(self)
        ? CompletableFuture.completedFuture(own.status())
        : peers.vitals(nodeId, SECONDS).thenApply(Vitals::getStatus);
  }

  @Override
  public CompletableFuture<Recording> recent(String nodeId, GetRecordingRequest request) {
    return peers.recording(nodeId, request, SECONDS);
  }

  @Override
  public List<Sighting> sightings() {
    return liveness.sightings();
  }

  @Override
  public Inquiry.Source recordings() {
    return new RecordingClient(
        node -> peers.channels().channel(node, TrafficClass.BULK), READING, clock);
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    var request = ExplainPlacementRequest.newBuilder().setWithoutShards(!withShards).build();
    return peers.explain(self, request, SECONDS);
  }
}

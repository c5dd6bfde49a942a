package io.silkkv.node.console;

import io.silkkv.node.cluster.PeerClient;
import io.silkkv.node.cluster.Recordings;
import io.silkkv.node.diagnosis.Inquiry;
import io.silkkv.router.Link;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.PlacementReport;
import io.silkkv.v1.Vitals;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;

/** What a console asks of the nodes. Thread-safe. */
public record Questions(String self, VitalsService own, PeerClient peers, InstantSource clock)
    implements ClusterConsole.Sources {
  private static final long SECONDS = 3;
  private static final Duration READING = Duration.ofSeconds(10);

  @Override
  public CompletableFuture<Vitals> vitals(String nodeId) {
    if (nodeId.equals(self)) {
      return CompletableFuture.completedFuture(own.vitals());
    }
    return peers.vitals(nodeId, SECONDS);
  }

  @Override
  public Inquiry.Source recordings() {
    return new Recordings(node -> peers.channels().channel(node, Link.BULK), READING, clock);
  }

  @Override
  public CompletableFuture<PlacementReport> placement(boolean withShards) {
    var request = ExplainPlacementRequest.newBuilder().setWithoutShards(!withShards).build();
    return peers.explain(self, request, SECONDS);
  }
}

package io.silkkv.node.sim;

import io.silkkv.node.NodeCore;
import io.silkkv.node.observe.http.AdminHttp;
import io.silkkv.node.observe.metrics.NodeMetrics;
import io.silkkv.v1.ConsoleGrpc;
import io.silkkv.v1.ExplainPlacementRequest;
import io.silkkv.v1.GetVitalsRequest;
import io.silkkv.v1.PlacementGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Set;

/** Reads a node's status, metrics and vitals at any moment. None of that may throw. */
record Monitoring(SimulatedCluster cluster) implements Workload {
  @Override
  public void start(Runnable reshape) {
    cluster.world.every(() -> cluster.world.between(1, 60_000), this::poll);
  }

  private void poll() {
    SimulatedNode node = cluster.world.any(cluster.nodes);
    cluster.call(
        node,
        ConsoleGrpc.getGetVitalsMethod(),
        GetVitalsRequest.getDefaultInstance(),
        answer -> {});
    cluster.call(
        node,
        PlacementGrpc.getExplainPlacementMethod(),
        ExplainPlacementRequest.getDefaultInstance(),
        answer -> {});
    node.running().ifPresent(up -> up.host().run(() -> readPages(up.core())));
  }

  private static void readPages(NodeCore core) {
    try (NodeMetrics metrics = new NodeMetrics(core.replicas());
        Writer out = Writer.nullWriter()) {
      core.bindTo(metrics);
      AdminHttp.Pages pages = core.pages(metrics);
      out.write(pages.status().get().toString());
      out.write(pages.events().get().toString());
      pages.metrics().apply(Set.of()).writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.silkkv.node.observe.console;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.observe.admin.StatusReport;
import io.silkkv.v1.ConsoleGrpc;
import io.silkkv.v1.GetVitalsRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Vitals;

/** {@code silkkv.v1.Console}: tells the consoles of all nodes how this one is. Thread-safe. */
public final class VitalsService extends ConsoleGrpc.ConsoleImplBase {
  private final StatusReport report;

  public VitalsService(StatusReport report) {
    this.report = report;
  }

  @Override
  public void getVitals(GetVitalsRequest request, StreamObserver<Vitals> out) {
    out.onNext(Vitals.newBuilder().setStatus(status()).build());
    out.onCompleted();
  }

  NodeStatus status() {
    NodeStatus.Builder status = report.withIo().toBuilder();
    status.getGroupsBuilderList().forEach(group -> group.clearShards().clearHeld());
    return status.build();
  }
}

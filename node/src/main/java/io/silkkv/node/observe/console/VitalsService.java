package io.silkkv.node.observe.console;

import io.grpc.stub.StreamObserver;
import io.silkkv.node.observe.admin.StatusReport;
import io.silkkv.node.observe.recorder.FlightRecorder;
import io.silkkv.node.serve.rpc.count.CallCounters;
import io.silkkv.v1.ConsoleGrpc;
import io.silkkv.v1.GetEventsResponse;
import io.silkkv.v1.GetVitalsRequest;
import io.silkkv.v1.NodeStatus;
import io.silkkv.v1.Vitals;
import java.util.List;
import java.util.function.Supplier;

/** {@code silkkv.v1.Console}: tells the consoles of all nodes how this one is. Thread-safe. */
public final class VitalsService extends ConsoleGrpc.ConsoleImplBase {

  private final CallCounters counters;
  private final StatusReport report;
  private final Supplier<GetEventsResponse> events;
  private final FlightRecorder recorder;

  public VitalsService(
      CallCounters counters,
      StatusReport report,
      Supplier<GetEventsResponse> events,
      FlightRecorder recorder) {
    this.counters = counters;
    this.report = report;
    this.events = events;
    this.recorder = recorder;
  }

  @Override
  public void getVitals(GetVitalsRequest request, StreamObserver<Vitals> out) {
    out.onNext(
        request.getStatusOnly() ? Vitals.newBuilder().setStatus(status()).build() : withHistory());
    out.onCompleted();
  }

  NodeStatus status() {
    NodeStatus.Builder status = report.withIo().toBuilder();
    status.getGroupsBuilderList().forEach(group -> group.clearShards().clearHeld());
    return status.build();
  }

  /** For a console of 0.5.0. */
  private Vitals withHistory() {
    NodeStatus status = status();
    List<String> slowCalls =
        counters.waits().slowLog().newest(2 * Overview.SLOW_CALLS).stream()
            .filter(line -> line.contains(" call="))
            .map(String::strip)
            .toList();
    return Vitals.newBuilder()
        .setStatus(status)
        .addAllProblems(status.getProblemsList())
        .putAllCurves(recorder.curves())
        .addAllEvents(last(events.get().getEventsList(), Overview.EVENTS))
        .addAllSlowCalls(last(slowCalls, Overview.SLOW_CALLS))
        .build();
  }

  private static <T> List<T> last(List<T> all, int count) {
    return all.subList(Math.max(0, all.size() - count), all.size());
  }
}

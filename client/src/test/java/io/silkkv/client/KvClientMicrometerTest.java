package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.silkkv.client.micrometer.KvMetrics;
import io.silkkv.client.micrometer.KvObservations;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Applied;
import io.silkkv.v1.Reason;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KvClientMicrometerTest {
  @Test
  void callsAreCountedByOperationAndOutcome() {
    MeterRegistry meters = new SimpleMeterRegistry();
    var listener = new KvMetrics(meters, "cluster", "a");
    try (FakeCluster cluster = new FakeCluster(1);
        KvClient client = cluster.client(cluster.withUsualTimeouts().listener(listener), () -> 0)) {
      AtomicInteger calls = new AtomicInteger();
      cluster.script((node, call) ->
          call.hasGet() || calls.incrementAndGet() <= 2
              ? FakeCluster.error(
                  KvErrors.detail(
                      call.hasGet() ? Reason.PERMISSION_DENIED : Reason.OVERLOADED,
                      Applied.NEVER,
                      "no"))
              : null);
      client.put("a", "1");
      client.async().put("a", "2").join();
      assertThatThrownBy(client.async().get("a")::join).hasCauseInstanceOf(KvException.class);

      assertThat(count(meters, "put", "OK")).isEqualTo(2);
      assertThat(count(meters, "get", "PERMISSION_DENIED")).isEqualTo(1);
      assertThat(meters.get("silkkv.client.retries").counter().count()).isEqualTo(2);
      assertThat(meters.get("silkkv.client.in.flight").gauge().value()).isZero();
    }
  }

  @Test
  void anObservationIsAChildOfTheCallers() {
    List<Observation.Context> stopped = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(context -> true)
        .observationFilter(context -> {
          stopped.add(context);
          return context;
        });
    var listener = new KvObservations(registry);
    try (FakeCluster cluster = new FakeCluster(1);
        KvClient client = cluster.client(cluster.withUsualTimeouts().listener(listener), () -> 0)) {
      Observation.createNotStarted("request", registry)
          .observe(() -> client.async().delete("a").join());
    }

    Observation.Context call = stopped.get(0);
    assertThat(call.getContextualName()).isEqualTo("delete");
    assertThat(call.getLowCardinalityKeyValue("outcome").getValue()).isEqualTo("OK");
    assertThat(call.getParentObservation().getContextView().getName()).isEqualTo("request");
  }

  private static long count(MeterRegistry meters, String operation, String outcome) {
    return meters
        .get("silkkv.client.calls")
        .tags("cluster", "a", "operation", operation, "outcome", outcome)
        .timer()
        .count();
  }
}

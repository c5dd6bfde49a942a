package io.silkkv.client.micrometer;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.silkkv.client.CallListener;

/**
 * Makes each call an observation named {@code silkkv.client.operation}, under the caller's current
 * one. It holds no key and no value. Thread-safe.
 */
public final class KvObservations implements CallListener {
  private final ObservationRegistry registry;

  /** A listener for any number of clients. */
  public KvObservations(ObservationRegistry registry) {
    this.registry = registry;
  }

  @Override
  public Call started(String operation) {
    Observation observation =
        Observation.createNotStarted("silkkv.client.operation", registry)
            .contextualName(operation)
            .lowCardinalityKeyValue("db.system.name", "silkkv")
            .lowCardinalityKeyValue("db.operation.name", operation)
            .start();
    return (retries, failure) -> {
      if (failure != null) {
        observation.error(failure);
      }
      observation
          .lowCardinalityKeyValue("outcome", Outcome.of(failure))
          .highCardinalityKeyValue("retries", Integer.toString(retries))
          .stop();
    };
  }
}

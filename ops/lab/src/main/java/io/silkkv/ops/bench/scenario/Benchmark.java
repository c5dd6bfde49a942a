package io.silkkv.ops.bench.scenario;

import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.bench.frame.Result;
import java.util.List;

/**
 * Scenarios that are played one after another, and share a result.
 *
 * @param <S> a running system
 * @param <R> what a step measures
 * @param goesOn whether the other scenarios are still played after one has failed
 */
public record Benchmark<S, R>(List<Scenario<S, R>> scenarios, Summary<R> summary, boolean goesOn) {
  /** Makes the result of what was measured so far, in its order. */
  @FunctionalInterface
  public interface Summary<R> {
    Result of(Bench bench, List<R> measured);
  }

  public static <S, R> Benchmark<S, R> of(Scenario<S, R> only, Summary<R> summary) {
    return new Benchmark<>(List.of(only), summary, false);
  }
}

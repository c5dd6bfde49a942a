package io.silkkv.ops.bench.scenario;

import java.util.Collections;
import java.util.List;

/**
 * Systems that are up at the same time, and what they go through. Each is started and warmed up.
 * Then they take turns at each step of each round, so that all see the same variations of the
 * machine. The search comes last.
 *
 * @param <S> a running system
 * @param <R> what a step measures
 * @param directory below {@code --dir}
 * @param warmUp steps whose statistics are dropped
 */
public record Scenario<S, R>(
    String directory,
    List<String> systems,
    Environment<S> environment,
    List<? extends SystemTurn<S, ?>> warmUp,
    int rounds,
    List<? extends SystemTurn<S, R>> steps,
    Search<S, R> search) {
  /** One round of steps, without a warm-up or a search. */
  public static <S, R> Scenario<S, R> of(
      List<String> systems, Environment<S> environment, List<? extends SystemTurn<S, R>> steps) {
    return new Scenario<>("", systems, environment, List.of(), 1, steps, runner -> {});
  }

  public Scenario<S, R> in(String subdirectory) {
    return new Scenario<>(subdirectory, systems, environment, warmUp, rounds, steps, search);
  }

  /** With a warm-up, and so many rounds. */
  public Scenario<S, R> repeated(List<? extends SystemTurn<S, ?>> before, int count) {
    return new Scenario<>(directory, systems, environment, before, count, steps, search);
  }

  /** With rounds whose statistics are dropped, and then rounds that count. */
  public Scenario<S, R> repeated(int dropped, int count) {
    return repeated(
        Collections.nCopies(dropped, steps).stream()
            .<SystemTurn<S, R>>flatMap(List::stream)
            .toList(),
        count);
  }

  public Scenario<S, R> then(Search<S, R> last) {
    return new Scenario<>(directory, systems, environment, warmUp, rounds, steps, last);
  }
}

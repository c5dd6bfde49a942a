package io.silkkv.ops.chaos.sabotage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.silkkv.ops.chaos.sabotage.SabotageAgent.Change;
import java.util.List;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.description.type.TypeDescription;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The agents name the product's classes and methods in strings, which a renaming misses. A bug that
 * no longer fits is not planted, and the soak tier would search for it until its time limit.
 */
class PlantedBugsTest {
  static Stream<Change> changes() {
    Stream<List<Change>> ofTheSimulation =
        Stream.of(
                ClientAgent.BUGS,
                RangeAgent.BUGS,
                RegressionAgent.BUGS,
                StorageAgent.BUGS,
                TransactionAgent.BUGS)
            .flatMap(bugs -> bugs.values().stream());
    return Stream.concat(Stream.of(Bug.values()).map(SabotageAgent::changes), ofTheSimulation)
        .flatMap(List::stream);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void anAdviceFitsItsMethod(Change change) throws ClassNotFoundException {
    Class<?> type = Class.forName(change.type(), false, getClass().getClassLoader());

    assertThat(TypeDescription.ForLoadedType.of(type).getDeclaredMethods())
        .as("%s", change)
        .anyMatch(change.method()::matches);
    assertThatNoException()
        .as("%s", change)
        .isThrownBy(() ->
            new ByteBuddy()
                .redefine(type)
                .visit(Advice.to(change.advice()).on(change.method()))
                .make()
                .close());
  }
}

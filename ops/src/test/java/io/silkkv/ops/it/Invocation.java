package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A command that ran in this JVM. */
record Invocation(int exitCode, String out, String err) {
  /** A {@link TestCluster} among the arguments stands for its endpoints. */
  static Invocation run(Map<String, String> environment, Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            false,
            System::nanoTime,
            environment);
    int exitCode = OpsMain.run(console, words(arguments).toArray(String[]::new));
    return new Invocation(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  static Invocation silkkv(Object... arguments) {
    return run(Map.of(), arguments);
  }

  static List<String> words(Object... arguments) {
    return Stream.of(arguments)
        .map(each ->
            each instanceof TestCluster cluster
                ? "--endpoint=" + String.join(",", cluster.local().spec().endpoints())
                : each.toString())
        .toList();
  }

  void ends(int expected, String text) {
    assertThat(exitCode).as(out + err).isEqualTo(expected);
    assertThat(out + err).contains(text);
  }
}

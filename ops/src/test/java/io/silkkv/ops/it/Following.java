package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.ops.OpsMain;
import io.silkkv.ops.base.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** {@code backup follow} on a thread of this JVM, with several points a second. */
final class Following implements AutoCloseable {
  private static final Pattern POINT = Pattern.compile("(?m)^restore point (\\S+);[^;\\n]*\\n");

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final Thread thread;

  /** As for {@link Invocation#run}. */
  Following(Object... arguments) {
    List<String> words =
        new ArrayList<>(List.of("backup", "follow", "--every=200ms", "--max-hold=4s"));
    words.addAll(Invocation.words(arguments));
    PrintStream out = new PrintStream(output, true, UTF_8);
    Console console = new Console(out, out, false, System::nanoTime, Map.of());
    thread =
        new Thread(() -> out.println("exit " + OpsMain.run(console, words.toArray(String[]::new))));
    thread.start();
  }

  String output() {
    return output.toString(UTF_8);
  }

  /** Waits for a point that has all writes so far, and is not partial. */
  @CanIgnoreReturnValue
  Instant nextPoint() {
    return nextPoint(this::output, thread::isAlive);
  }

  /** The first that is announced from now on may have been cut before. */
  @CanIgnoreReturnValue
  static Instant nextPoint(Callable<String> output, BooleanSupplier alive) {
    var waiting = TestCluster.within(TestCluster.START_LIMIT);
    int known = points(waiting.until(output, text -> true)).size();
    String text =
        waiting.until(output, now -> points(now).size() > known + 1 || !alive.getAsBoolean());
    assertThat(points(text)).as(text).hasSizeGreaterThan(known + 1);
    return points(text).get(known + 1);
  }

  private static List<Instant> points(String text) {
    return POINT.matcher(text).results().map(found -> Instant.parse(found.group(1))).toList();
  }

  @Override
  public void close() {
    // Users end the process. Here one interrupt may be used up by a call that is merely retried.
    TestCluster.within(TestCluster.START_LIMIT)
        .until(() -> {
          thread.interrupt();
          thread.join(2_000);
          return !thread.isAlive();
        });
  }
}

package io.silkkv.ops.bench.frame;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.load.LoadProgress;
import io.silkkv.ops.bench.report.RunProgress;
import io.silkkv.ops.local.Launcher;
import io.silkkv.ops.local.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object in a process of its own, called through an interface. Only that process sees a peer's
 * libraries, and its pauses and CPU time are its own. For one thread, but {@link #kill}.
 */
public final class Worker {
  /**
   * How the process starts.
   *
   * @param role decides JVM flags and libraries; see {@code ops/bin/lab.bash}
   * @param environment besides this process's own
   * @param log takes what it prints; null is this process's standard error
   * @param listener is told of its load, on another thread
   * @param directory where it runs; null is this process's own
   */
  public record Launch(
      String role,
      Map<String, String> environment,
      @Nullable Path log,
      LoadProgress.Listener listener,
      @Nullable Path directory) {
    public Launch(
        String role,
        Map<String, String> environment,
        @Nullable Path log,
        LoadProgress.Listener listener) {
      this(role, environment, log, listener, null);
    }
  }

  private static final int TAIL_LINES = 15;

  private final Launch launch;
  private final Process process;
  private final Writer calls;

  /** One per call, and an empty one at the end; calls are made one at a time. */
  private final BlockingQueue<Optional<Wire.Reply>> answers = new ArrayBlockingQueue<>(3);

  private boolean constructed;

  Worker(Launch launch, RunProgress progress) throws IOException {
    this.launch = launch;
    Path log = launch.log();
    ProcessBuilder builder =
        Launcher.ofThisProcess()
            .command(List.of("bench-worker", launch.role()))
            .redirectError(log == null ? Redirect.INHERIT : Redirect.appendTo(log.toFile()));
    Path directory = launch.directory();
    builder.directory(directory == null ? null : directory.toFile());
    builder.environment().putAll(launch.environment());
    this.process = builder.start();
    this.calls = process.outputWriter(StandardCharsets.UTF_8);
    Thread reader = new Thread(() -> read(progress), "bench-worker-" + process.pid());
    reader.setDaemon(true);
    reader.start();
  }

  void construct(Class<?> service, Object[] arguments) throws IOException {
    send(service.getName(), arguments);
  }

  /**
   * Waits for the constructor.
   *
   * @throws OpsException when it failed
   */
  public void awaitStart() throws IOException, InterruptedException {
    if (!constructed) {
      constructed = true;
      Object _ = answer(Object.class);
    }
  }

  /** The object. Its methods declare these exceptions, and throw {@link OpsException}. */
  public <T> T as(Class<T> face) throws IOException, InterruptedException {
    awaitStart();
    return face.cast(
        Proxy.newProxyInstance(
            face.getClassLoader(),
            new Class<?>[] {face},
            (proxy, method, arguments) -> {
              send(method.getName(), arguments == null ? new Object[0] : arguments);
              return answer(method.getGenericReturnType());
            }));
  }

  private void send(String name, Object[] arguments) throws IOException {
    // Of one that has ended, the answer tells why.
    if (process.isAlive()) {
      var call = new Wire.Call(name, Stream.of(arguments).map(Wire.GSON::toJsonTree).toList());
      calls.write(Wire.GSON.toJson(call) + "\n");
      calls.flush();
    }
  }

  private @Nullable Object answer(Type type) throws IOException, InterruptedException {
    Optional<Wire.Reply> answer = answers.take();
    if (answer.isEmpty()) {
      answers.add(answer);
      throw new OpsException(
          ExitCode.FAULT,
          "the process of "
              + launch.role()
              + " "
              + NodeProcess.describe(process.waitFor())
              + lastWords());
    }
    if (answer.get().kind() == Wire.Kind.FAILURE) {
      Wire.Failure failure = Wire.GSON.fromJson(answer.get().body(), Wire.Failure.class);
      throw new OpsException(failure.exitCode(), failure.message());
    }
    return type == void.class ? null : Wire.GSON.fromJson(answer.get().body(), type);
  }

  private String lastWords() throws IOException {
    Path log = launch.log();
    return log == null ? "; its last words are above" : ". " + endOf(log);
  }

  /** The last lines of a log, for a message. */
  public static String endOf(Path log) throws IOException {
    List<String> lines = Files.readAllLines(log);
    return "The end of "
        + log
        + ":\n"
        + String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
  }

  private void read(RunProgress progress) {
    try (Stream<String> lines = process.inputReader(StandardCharsets.UTF_8).lines()) {
      lines.forEach(line -> hear(line, progress));
    } catch (UncheckedIOException killed) {
      return;
    } finally {
      process.destroy();
      answers.add(Optional.empty());
    }
  }

  private void hear(String line, RunProgress progress) {
    // The JVM itself may print there.
    if (!line.startsWith("{")) {
      progress.note(line);
      return;
    }
    Wire.Reply reply = Wire.GSON.fromJson(line, Wire.Reply.class);
    switch (reply.kind()) {
      case NOTE -> progress.note("  " + Wire.GSON.fromJson(reply.body(), String.class));
      case PROGRESS ->
          launch.listener().progress(Wire.GSON.fromJson(reply.body(), LoadProgress.class));
      case RESULT, FAILURE -> answers.add(Optional.of(reply));
    }
  }

  public long pid() {
    return process.pid();
  }

  /** Ends the process at once (SIGKILL), and waits until it is gone. */
  public void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}

package io.silkkv.ops.kv;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvException;
import io.silkkv.client.KvLock;
import io.silkkv.client.LockOptions;
import io.silkkv.ops.admin.ConnectionOptions;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.base.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command while it holds a lock. */
@Command(
    name = "lock",
    description = "Runs a command under a lock, and stops the command if the lock is lost.",
    customSynopsis = "silkkv lock [OPTIONS] KEY -- COMMAND [ARGUMENT...]",
    footer = {
      "",
      "The command gets the fencing token in SILKKV_LOCK_TOKEN, and may use 'kv put --if-held'.",
      "Exit code: the command's; 75 another holds the lock; 76 the lock was lost; 127 the command"
          + " cannot be started."
    },
    mixinStandardHelpOptions = true)
public final class LockCommand implements Callable<Integer> {
  private static final int DEADLINE_SECONDS = 5;

  /** For a command that is stopped while its lock is still renewed. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** A lock is lost a tenth of its TTL before it expires; the command gets half of that. */
  private static final int GRACES_PER_TTL = 20;

  private final Console console;

  @Spec private @Nullable CommandSpec spec;

  @Mixin private ConnectionOptions cluster = new ConnectionOptions();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "The lock's TTL: how long it outlasts a dead holder, 1s to 1d (default: 15s).")
  private DataArgument ttl = new DataArgument("15s");

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      converter = Units.Seconds.class,
      description = "How long to wait for the lock; 0 tries once (default: no limit).")
  private double waitSeconds = Double.POSITIVE_INFINITY;

  @Option(
      names = "--holder",
      paramLabel = "TEXT",
      description = "What waiters see (default: the user and the process id).")
  private String holder =
      System.getProperty("user.name") + ", pid " + ProcessHandle.current().pid();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key that stores the lock.")
  private DataArgument key = new DataArgument("");

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments. They are not passed through a shell.")
  private List<DataArgument> command = new ArrayList<>();

  public LockCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<String> words = words();
    Duration lockTtl = TtlText.parse("--ttl", ttl, "1s", "1d");
    LockOptions options = options(lockTtl);
    try (SignalWatch signal = new SignalWatch();
        KvClient client = cluster.connect(DEADLINE_SECONDS);
        KvLock lock = acquire(client, options, signal.received())) {
      ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
      builder.environment().put("SILKKV_LOCK_TOKEN", Long.toString(lock.token()));
      builder.environment().put(LockOwner.VARIABLE, LockOwner.of(lock));
      Process process = start(builder);
      CompletableFuture.anyOf(process.onExit(), lock.lost(), signal.received()).join();
      // A lock that is lost meanwhile cuts the grace short.
      CompletableFuture<?> overdue =
          lock.lost()
              .thenRunAsync(() -> {}, after(lockTtl.dividedBy(GRACES_PER_TTL)))
              .completeAsync(() -> null, after(GRACE));
      if (process.isAlive()) {
        stop(process, overdue);
      }
      if (!lock.isHeld()) {
        throw new OpsException(
            ExitCode.LOCK_LOST,
            "the lock was lost before the command ended: " + lock.lost().join());
      }
      return process.waitFor();
    } catch (CancellationException signalled) {
      // The process ends with the signal's code.
      return ExitCode.IN_USE;
    }
  }

  /** Without the dashes, the command's own options would be taken for ours. */
  private List<String> words() {
    List<String> typed = Objects.requireNonNull(spec).commandLine().getParseResult().originalArgs();
    int dashes = typed.indexOf("--");
    if (dashes < 0 || typed.size() - dashes - 1 < command.size()) {
      throw new OpsException(
          ExitCode.BAD_INPUT, "write -- before the command: silkkv lock KEY -- COMMAND");
    }
    for (DataArgument word : command) {
      if (!ByteText.isUtf8(word.bytes(false))) {
        throw new OpsException(
            ExitCode.BAD_INPUT, "'" + word.typed() + "' is not UTF-8: put the command in a script");
      }
    }
    return command.stream().map(DataArgument::typed).toList();
  }

  private LockOptions options(Duration lockTtl) {
    if (!(waitSeconds >= 0)) {
      throw new OpsException(ExitCode.BAD_INPUT, "--wait must be 0 or more but is " + waitSeconds);
    }
    try {
      return LockOptions.key(key.bytes(false)).ttl(lockTtl).holder(holder);
    } catch (IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, "--holder: " + e.getMessage(), e);
    }
  }

  private KvLock acquire(KvClient client, LockOptions options, CompletableFuture<?> signal) {
    Optional<KvLock> lock =
        waitSeconds > 0
            ? tryBeforeWaiting(client, options)
            : client.tryLock(options, Duration.ZERO);
    if (lock.isEmpty() && waitSeconds > 0) {
      var waiting = client.async().tryLock(options, Duration.ofNanos((long) (waitSeconds * 1e9)));
      var _ = signal.thenRun(() -> waiting.cancel(false));
      try {
        lock = waiting.join();
      } catch (CompletionException failed) {
        throw failed.getCause() instanceof KvException known ? known : failed;
      }
    }
    return lock.orElseThrow(() -> new OpsException(ExitCode.IN_USE, holding(client, options)));
  }

  /** Reports why the command has to wait, if it has to. */
  private Optional<KvLock> tryBeforeWaiting(KvClient client, LockOptions options) {
    try {
      Optional<KvLock> lock = client.tryLock(options, Duration.ZERO);
      if (lock.isEmpty()) {
        console.report("waiting: " + holding(client, options));
      }
      return lock;
    } catch (KvException.InvalidRequest | KvException.AccessDenied lasting) {
      throw lasting;
    } catch (KvException trouble) {
      // If no node answers at all, the endpoint may be wrong. That is reported, not waited for.
      cluster.probe();
      console.report("waiting: " + trouble.getMessage());
      return Optional.empty();
    }
  }

  private String holding(KvClient client, LockOptions options) {
    String other;
    try {
      other = client.election(options).leader().filter(name -> !name.isEmpty()).orElse("another");
    } catch (KvException unknown) {
      other = "another";
    }
    return key.typed() + " is held by " + other.substring(0, Math.min(other.length(), 200));
  }

  private static Process start(ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new OpsException(ExitCode.CANNOT_RUN, String.valueOf(e.getMessage()), e);
    }
  }

  /** SIGTERM to the process and all below it, and SIGKILL to those that outstay their time. */
  private static void stop(Process process, CompletableFuture<?> overdue)
      throws InterruptedException {
    List<ProcessHandle> tree = withDescendants(process.toHandle()).toList();
    tree.forEach(ProcessHandle::destroy);
    CompletableFuture<?> ended =
        CompletableFuture.allOf(
            tree.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new));
    CompletableFuture.anyOf(ended, overdue).join();
    tree.stream()
        .filter(ProcessHandle::isAlive)
        .flatMap(LockCommand::withDescendants)
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
    process.waitFor();
  }

  private static Stream<ProcessHandle> withDescendants(ProcessHandle process) {
    return Stream.concat(Stream.of(process), process.descendants());
  }

  private static Executor after(Duration delay) {
    return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Reports SIGTERM, SIGINT or SIGHUP, and keeps the process alive until it is closed. */
  private static final class SignalWatch implements AutoCloseable {
    private final CompletableFuture<Void> received = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread hook =
        new Thread(() -> {
          received.complete(null);
          closed.join();
        });

    SignalWatch() {
      Runtime.getRuntime().addShutdownHook(hook);
    }

    CompletableFuture<Void> received() {
      return received;
    }

    @Override
    public void close() {
      closed.complete(null);
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException stopping) {
        // The hook has run.
      }
    }
  }
}

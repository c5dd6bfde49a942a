package io.silkkv.resp;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's meters. Any thread may read the registry; all else is confined to the event loop.
 */
final class RespMetrics {
  /** Why the gateway closed a connection. */
  enum Eviction {
    CONNECTIONS,
    MEMORY,
    NOT_READING,
    PROTOCOL
  }

  /** Counts since the start, for {@code INFO}. A registry need not keep what it is told. */
  static final class Totals {
    long accepted;
    long rejected;
    long inputBytes;
    long outputBytes;
    long unsupported;
  }

  /** The counts of one command. */
  static final class Calls {
    long count;
    long failed;
    long micros;
    private final Timer timer;

    private Calls(Timer timer) {
      this.timer = timer;
    }
  }

  /** Clients choose these names, so further ones are counted as {@code other}. */
  static final int MAX_UNSUPPORTED_NAMES = 256;

  private static final Logger LOG = LoggerFactory.getLogger(RespMetrics.class);
  private static final Pattern COMMAND_NAME = Pattern.compile("[a-z][a-z0-9._|-]{0,31}");
  private static final Duration[] BUCKETS =
      LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  final Totals totals = new Totals();

  private final MeterRegistry registry;
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong bufferBytes = new AtomicLong();
  private final Counter rounds;
  private final Counter conflicts;
  private final Counter turns;
  private final Counter splitDeletes;
  private final Map<String, Counter> unsupported = new HashMap<>();
  private final Map<Eviction, Counter> evictions = new EnumMap<>(Eviction.class);

  // Both are bounded by the table of commands.
  private final Map<String, Calls> commands = new HashMap<>();
  private final Map<String, Counter> errors = new HashMap<>();

  RespMetrics(MeterRegistry registry) {
    this.registry = registry;
    Gauge.builder("silkkv.resp.connections", connections, AtomicLong::get)
        .description("Open connections of Redis clients")
        .register(registry);
    Gauge.builder("silkkv.resp.buffer", bufferBytes, AtomicLong::get)
        .baseUnit("bytes")
        .description("Requests and replies that connections hold")
        .register(registry);
    rounds =
        Counter.builder("silkkv.resp.rounds")
            .description(
                "Atomic steps in the cluster; pipelined writes, and commands that wait for one key, share one")
            .register(registry);
    conflicts =
        Counter.builder("silkkv.resp.conflicts")
            .description(
                "Writes that were made again, because another client had changed their keys")
            .register(registry);
    turns =
        Counter.builder("silkkv.resp.turns")
            .description("Times that the gateway queued with other gateways for contended keys")
            .register(registry);
    splitDeletes =
        Counter.builder("silkkv.resp.split.deletes")
            .description("Times that a DEL or UNLINK was halved, because it exceeded a transaction")
            .register(registry);
    for (Eviction reason : Eviction.values()) {
      evictions.put(
          reason,
          Counter.builder("silkkv.resp.evictions")
              .description("Connections that the gateway closed")
              .tag("reason", reason.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
  }

  void answered(@Nullable RedisCommand command, Reply reply, long nanos) {
    String name = command == null ? "unknown" : command.name();
    Calls calls = commands.computeIfAbsent(name, first -> new Calls(timer(first)));
    calls.timer.record(nanos, TimeUnit.NANOSECONDS);
    calls.count++;
    calls.micros += TimeUnit.NANOSECONDS.toMicros(nanos);
    if (reply.isError()) {
      calls.failed++;
      errors.computeIfAbsent(name, this::errorCounter).increment();
    }
  }

  Map<String, Calls> calls() {
    return commands;
  }

  /** Counts a command that the gateway does not know. Libraries may hide the error from users. */
  void unsupported(Args args) {
    String name = CommandTable.fullName(args.name(), args);
    boolean named =
        unsupported.containsKey(name)
            || (unsupported.size() < MAX_UNSUPPORTED_NAMES && COMMAND_NAME.matcher(name).matches());
    unsupported.computeIfAbsent(named ? name : "other", this::firstUnsupported).increment();
    totals.unsupported++;
  }

  private Counter firstUnsupported(String command) {
    LOG.warn(
        "A client sent the unsupported command {}; see docs/develop/redis.md. Further calls are only counted",
        command.toUpperCase(Locale.ROOT).replace('|', ' '));
    return Counter.builder("silkkv.resp.unsupported")
        .description("Calls of commands that the gateway does not support")
        .tag("command", command)
        .register(registry);
  }

  private Timer timer(String command) {
    return Timer.builder("silkkv.resp.commands")
        .description("From the start of a command until its reply is ready")
        .tag("command", command)
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  private Counter errorCounter(String command) {
    return Counter.builder("silkkv.resp.errors")
        .description("Commands that were answered with an error")
        .tag("command", command)
        .register(registry);
  }

  void round() {
    rounds.increment();
  }

  void turn() {
    turns.increment();
  }

  void splitDelete() {
    splitDeletes.increment();
  }

  void conflict() {
    conflicts.increment();
  }

  void evicted(Eviction reason) {
    Objects.requireNonNull(evictions.get(reason)).increment();
  }

  void usage(int open, long bytes) {
    connections.lazySet(open);
    bufferBytes.lazySet(bytes);
  }

  long connections() {
    return connections.get();
  }
}

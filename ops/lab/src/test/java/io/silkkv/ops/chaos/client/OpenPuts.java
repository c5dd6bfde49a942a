package io.silkkv.ops.chaos.client;

import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applications put new keys at a given rate, whatever becomes of their calls. Each key is written
 * once, so a read shows whether its put was applied, and the version whether that happened twice.
 */
final class OpenPuts {
  private static final String VALUE = "v".repeat(1 << 10);
  private static final int BEATS_PER_SECOND = 200;
  private static final int KEYS_PER_READ = 500;

  /** Times are the world's. */
  private static final class Put {
    final String key;
    final long began;
    long ended = -1;
    long version;
    @Nullable KvException failure;

    Put(String key, long began) {
      this.key = key;
      this.began = began;
    }

    boolean succeeded() {
      return ended >= 0 && failure == null;
    }

    boolean wasRefused() {
      return failure != null && !failure.maybeApplied();
    }
  }

  /** A span of the world's time. */
  record Span(long from, long to) {
    boolean contains(long moment) {
      return moment >= from && moment < to;
    }
  }

  private final World world;
  private final List<Application> applications;
  private final List<String> prefixes;
  private final List<Put> puts = new ArrayList<>();
  private double perSecond;
  private double due;
  private int checked;

  OpenPuts(List<Application> applications) {
    this(applications, List.of("b", "n", "y"));
  }

  /**
   * @param prefixes of the keys
   */
  OpenPuts(List<Application> applications, List<String> prefixes) {
    this.prefixes = prefixes;
    this.applications = applications;
    this.world = applications.get(0).world;
    world.every(() -> Duration.ofSeconds(1).dividedBy(BEATS_PER_SECOND), this::beat);
  }

  /** Sets the rate of all applications together. */
  void offer(double callsPerSecond) {
    perSecond = callsPerSecond;
  }

  private void beat() {
    for (due += perSecond / BEATS_PER_SECOND; due >= 1; due--) {
      Application application = world.any(applications);
      application.host.run(() -> put(application));
    }
  }

  private void put(Application application) {
    String shard = world.any(prefixes);
    Put put = new Put(shard + "+" + application.host.name() + "/" + puts.size(), world.now());
    puts.add(put);
    application.expect(
        application.client.async().put(put.key, VALUE),
        version -> {
          put.version = version;
          put.ended = world.now();
        },
        failure -> {
          put.failure = failure;
          put.ended = world.now();
        });
  }

  /** The puts per second that succeeded in a span. */
  double goodput(Span span) {
    return count(put -> put.succeeded() && span.contains(put.ended)) * 1e9 / (span.to - span.from);
  }

  /** Of the puts that began in a span, the share that succeeded. */
  double shareOfSuccesses(Span span) {
    return (double) count(put -> put.succeeded() && span.contains(put.began))
        / count(put -> span.contains(put.began));
  }

  /** The mean time of the puts that began in a span, and succeeded. */
  double meanMillis(Span span) {
    return puts.stream()
        .filter(put -> put.succeeded() && span.contains(put.began))
        .mapToDouble(put -> (put.ended - put.began) / 1e6)
        .average()
        .orElseThrow();
  }

  /** The puts that failed with the promise that they were not applied. */
  long refused() {
    return count(Put::wasRefused);
  }

  long inDoubt() {
    return count(put -> put.failure != null && !put.wasRefused());
  }

  boolean haveEnded() {
    return count(put -> put.ended < 0) == 0;
  }

  private long count(Predicate<Put> which) {
    return puts.stream().filter(which).count();
  }

  /** Reads all keys, and compares them with what their puts reported. */
  void check() {
    Application reader = applications.get(0);
    List<Put> some = puts.subList(checked, Math.min(puts.size(), checked + KEYS_PER_READ));
    if (some.isEmpty()) {
      return;
    }
    String[] keys = some.stream().map(put -> put.key).toArray(String[]::new);
    reader.host.run(() ->
        reader.expect(
            reader.client.async().batchGet(keys),
            found -> {
              for (int i = 0; i < keys.length; i++) {
                judge(some.get(i), found.get(i));
              }
              checked += keys.length;
              check();
            },
            failure -> check()));
  }

  boolean areChecked() {
    return checked == puts.size();
  }

  private void judge(Put put, Optional<KvEntry> found) {
    if (put.wasRefused() && found.isPresent()) {
      world.found(put.key + " is visible, but its put was not applied: " + put.failure);
    } else if (put.succeeded() && found.isEmpty()) {
      world.found("lost write: " + put.key + " is absent");
    } else if (put.succeeded() && found.get().version() != put.version) {
      world.found("not exactly once: " + found.get() + " was put with version " + put.version);
    }
  }
}

package io.silkkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random runs against a sorted map, over four shards and in pages of three entries. */
class KvTransactionModelTest {
  private static final List<String> KEYS =
      IntStream.rangeClosed('a', 'p').mapToObj(Character::toString).toList();
  private static final Duration TTL = Duration.ofHours(1);
  private static final int ROUNDS = 100;

  private final FakeCluster cluster = new FakeCluster(1, "e", "ee", "k");
  private final KvClient client = cluster.client().build();
  private final NavigableMap<String, Cell> stored = new TreeMap<>();

  private record Cell(long number, boolean expires) {}

  /** A call, and what it must return and do. */
  private record Step(
      String name, Function<KvTransaction, Object> real, Function<Model, Object> expected) {}

  private static final class Model {
    final NavigableMap<String, Cell> data;
    final Set<String> overwritten = new HashSet<>();
    final Set<String> read = new HashSet<>();

    /** The run's own keys in a range that it has scanned may cause a conflict too. */
    final Set<String> passed = new HashSet<>();

    Model(NavigableMap<String, Cell> stored) {
      data = new TreeMap<>(stored);
    }

    Optional<Cell> read(String key) {
      if (!overwritten.contains(key)) {
        read.add(key);
      }
      return Optional.ofNullable(data.get(key));
    }

    void overwrite(String key, Cell cell) {
      overwritten.add(key);
      data.compute(key, (same, old) -> cell);
    }

    List<String> scan(List<String> keys, int limit, boolean keysOnly) {
      List<String> found = new ArrayList<>();
      for (String key : keys) {
        if (limit == 0 || found.size() < limit) {
          passed.add(key);
          read(key).ifPresent(cell -> found.add(show(key, cell, keysOnly)));
        }
      }
      return found;
    }
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void aRunIsRepeatedExactlyIfAKeyThatItReadHasChanged(long seed) {
    Random random = new Random(seed);
    cluster.pageEntries(3);
    for (int round = 0; round < ROUNDS; round++) {
      List<Step> steps = steps(random);
      Model first = new Model(stored);
      for (Step step : steps) {
        var _ = step.expected().apply(first);
      }
      List<String> unread =
          first.overwritten.stream().filter(each -> !first.read.contains(each)).sorted().toList();
      String key =
          unread.isEmpty() || random.nextBoolean()
              ? key(random)
              : unread.get(random.nextInt(unread.size()));

      int runs = transact(steps, steps.size(), () -> change(key, random));

      assertThat(runs)
          .as("round %d: %s, and then a change of %s", round, names(steps), key)
          .isBetween(
              first.read.contains(key) ? 2 : 1,
              first.read.contains(key) || first.passed.contains(key) ? 2 : 1);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 4})
  void theRunThatCommitsHasSeenTheKeysOfItsCommit(long seed) {
    Random random = new Random(seed);
    cluster.pageEntries(3);
    for (int round = 0; round < ROUNDS; round++) {
      List<Step> steps = steps(random);
      var _ =
          transact(
              steps,
              random.nextInt(steps.size()),
              () -> IntStream.range(0, 2).forEach(i -> change(key(random), random)));
    }
  }

  /** Checks the last run and its commit, and returns the number of runs. */
  private int transact(List<Step> steps, int rivalAfter, Runnable rival) {
    AtomicInteger runs = new AtomicInteger();
    List<Object> results =
        client.transact(tx -> {
          boolean first = runs.incrementAndGet() == 1;
          // A run that has written nothing has no conflict.
          tx.deleteRange("A", "B");
          List<Object> seen = new ArrayList<>();
          for (Step step : steps) {
            seen.add(step.real().apply(tx));
            if (first && seen.size() == Math.max(1, rivalAfter)) {
              rival.run();
            }
          }

          return seen;
        });
    Model model = new Model(stored);
    assertThat(results)
        .as(names(steps))
        .isEqualTo(steps.stream().map(step -> step.expected().apply(model)).toList());
    assertThat(client.stream(ScanOptions.all()).map(KvTransactionModelTest::show))
        .as(names(steps))
        .isEqualTo(model.scan(KEYS, 0, false));
    stored.clear();
    stored.putAll(model.data);
    return runs.get();
  }

  /** Another client makes a key appear, change or go. */
  private void change(String key, Random random) {
    if (stored.containsKey(key) && random.nextInt(3) == 0) {
      stored.remove(key);
      cluster.expire(key);
    } else {
      Cell cell = new Cell(random.nextInt(1000), false);
      stored.put(key, cell);
      cluster.put(key, Long.toString(cell.number()));
    }
  }

  private static List<Step> steps(Random random) {
    return IntStream.rangeClosed(0, random.nextInt(random.nextBoolean() ? 8 : 30))
        .mapToObj(i -> random.nextInt(5) < 2 ? reading(random) : writing(random))
        .toList();
  }

  private static Step reading(Random random) {
    String key = key(random);
    if (random.nextInt(4) == 0) {
      return new Step(
          "get " + key,
          tx -> tx.get(key).map(KvTransactionModelTest::show),
          model -> model.read(key).map(cell -> show(key, cell, false)));
    }
    int from = random.nextInt(3) == 0 ? 0 : random.nextInt(KEYS.size());
    int to = Math.min(KEYS.size(), from + random.nextInt(2 * KEYS.size()));
    int limit = random.nextInt(6);
    boolean reverse = random.nextBoolean();
    int kind = random.nextInt(4);
    List<String> keys = new ArrayList<>(KEYS.subList(from, to));
    keys.sort((left, right) -> reverse ? right.compareTo(left) : left.compareTo(right));
    ScanOptions range =
        ScanOptions.all()
            .from(from == 0 ? new byte[0] : new byte[] {(byte) ('a' + from)})
            .to(to == KEYS.size() ? new byte[0] : new byte[] {(byte) ('a' + to)})
            .limit(limit);
    ScanOptions options = reverse ? range.reversed() : range;
    return new Step(
        "scan " + kind + " of " + keys + " up to " + limit,
        tx ->
            switch (kind) {
              case 0 -> tx.count(options);
              case 1 -> show(tx.scan(options.keysOnly()));
              case 2 -> show(tx.scanAsync(options).join());
              default -> show(tx.scan(options));
            },
        model -> {
          List<String> found = model.scan(keys, limit, kind == 1);
          return kind == 0 ? (Object) (long) found.size() : found;
        });
  }

  private static Step writing(Random random) {
    String key = key(random);
    long number = random.nextInt(1000);
    String value = Long.toString(number);
    String end = Character.toString(key.charAt(0) + 1 + random.nextInt(5));
    return switch (random.nextInt(10)) {
      case 0 -> write("delete " + key, tx -> tx.delete(key), m -> m.overwrite(key, null));
      case 1 ->
          write(
              "delete " + key + " to " + end,
              tx -> tx.deleteRange(key, end),
              m ->
                  KEYS.stream()
                      .filter(each -> each.compareTo(key) >= 0 && each.compareTo(end) < 0)
                      .forEach(each -> m.overwrite(each, null)));
      case 2, 3 ->
          write(
              "increment " + key,
              tx -> tx.increment(key, number, TTL),
              m ->
                  m.data.merge(
                      key,
                      new Cell(number, true),
                      (old, add) -> new Cell(old.number() + number, old.expires())));
      case 4 ->
          write(
              "touch " + key,
              tx -> tx.touch(key, TTL),
              m -> m.data.computeIfPresent(key, (same, old) -> new Cell(old.number(), true)));
      case 5 ->
          write(
              "replace " + key,
              tx -> tx.putKeepingTtl(key, value),
              m ->
                  m.data.compute(
                      key, (same, old) -> new Cell(number, old != null && old.expires())));
      case 6 ->
          write(
              "max " + key,
              tx -> tx.max(key, number),
              m ->
                  m.data.merge(
                      key,
                      new Cell(number, false),
                      (old, _) -> new Cell(Math.max(old.number(), number), old.expires())));
      default ->
          write(
              "put " + key,
              tx -> tx.put(key, value),
              m -> m.overwrite(key, new Cell(number, false)));
    };
  }

  private static Step write(String name, Consumer<KvTransaction> real, Consumer<Model> expected) {
    return new Step(
        name,
        tx -> {
          real.accept(tx);
          return name;
        },
        model -> {
          expected.accept(model);
          return name;
        });
  }

  private static String key(Random random) {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private static String names(List<Step> steps) {
    return steps.stream().map(Step::name).toList().toString();
  }

  private static List<String> show(List<KvEntry> entries) {
    return entries.stream().map(KvTransactionModelTest::show).toList();
  }

  private static String show(KvEntry entry) {
    return entry.keyText() + "=" + entry.valueText() + (entry.timeLeft().isPresent() ? "!" : "");
  }

  private static String show(String key, Cell cell, boolean keysOnly) {
    return key + "=" + (keysOnly ? "" : cell.number()) + (cell.expires() ? "!" : "");
  }
}

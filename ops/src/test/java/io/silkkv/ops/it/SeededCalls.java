package io.silkkv.ops.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.client.WriteResult;
import io.silkkv.router.KvErrors;
import io.silkkv.v1.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes random calls with the Java client, and records them for {@code replay.ts} of the Node.js
 * client. An outcome shows nothing that differs between two runs: a TTL in hours, a version as
 * whether it is the key's present one, and an error as its gRPC code.
 */
final class SeededCalls {
  private static final HexFormat HEX = HexFormat.of();
  private static final Gson JSON = new Gson();

  /** In one shard, so that its changes have one order. */
  private static final String WATCHED = "a/";

  /** Among them text that reads as base64, and bytes that are no text. */
  private static final List<byte[]> KEYS =
      Stream.concat(
              Stream.of("a/", "a/1", "a/10", "a/2", "a0", "YQ==", "s/5", "zoë", "😀")
                  .map(key -> key.getBytes(UTF_8)),
              Stream.of("00", "612fff", "ff", "ffff").map(HEX::parseHex))
          .toList();

  private static final List<String> VALUES =
      List.of("", "7", "-1", "007", "9007199254740993", "9223372036854775807", "grüße");

  /**
   * @param call as a JSON array of the method and its arguments
   */
  record Outcome(String call, String text) {}

  private final KvClient client;
  private final Random random;
  private final List<Outcome> outcomes = new ArrayList<>();

  private SeededCalls(KvClient client, long seed) {
    this.client = client;
    this.random = new Random(seed);
  }

  /** The last two outcomes are all changes of a prefix, and all entries. */
  static List<Outcome> run(KvClient client, long seed, int count) {
    SeededCalls calls = new SeededCalls(client, seed);
    try (KvWatch watch = client.watch(WatchOptions.prefix(WATCHED))) {
      calls.record(() -> "open", "watch", WATCHED);
      IntStream.range(0, count).forEach(_ -> calls.next());
      calls.record(() -> calls.changesUpTo(watch, WATCHED + "end"), "changesUpTo", WATCHED + "end");
    }
    calls.record(() -> calls.entries(ScanOptions.all()), "scan", Map.of());
    return calls.outcomes;
  }

  private void next() {
    byte[] key = key();
    byte[] value = value();
    long delta = delta();
    Duration ttl = ttl();
    switch (random.nextInt(14)) {
      case 0 -> record(() -> hex(client.get(key).map(KvEntry::value)), "get", key);
      case 1 -> record(() -> client.get(key).map(SeededCalls::show).orElse("absent"), "entry", key);
      case 2 -> record(() -> client.put(key, value) == versionOf(key), "put", key, value);
      case 3, 4 ->
          record(() -> client.put(key, value, ttl) == versionOf(key), "put", key, value, ttl);
      case 5 -> record(() -> client.delete(key) > 0 ? "deleted" : "no version", "delete", key);
      case 6 -> record(() -> client.touch(key, ttl), "touch", key, ttl);
      case 7 -> record(() -> client.increment(key, delta), "increment", key, delta);
      case 8 -> record(() -> client.increment(key, delta, ttl), "increment", key, delta, ttl);
      case 9, 10 -> commit();
      case 11, 12 -> transact();
      default -> scan();
    }
  }

  private void commit() {
    KvBatch batch = KvBatch.create();
    List<List<Object>> steps = new ArrayList<>();
    IntStream.range(0, random.nextInt(3)).forEach(_ -> steps.add(condition(batch)));
    List<List<Object>> changes =
        IntStream.range(0, random.nextInt(1, 4)).mapToObj(_ -> change(batch)).toList();
    steps.addAll(changes);
    record(
        () -> {
          WriteResult result = client.write(batch);
          return result.applied()
              ? Stream.concat(
                      changes.stream().map(change -> hasPresentVersion(result, change)),
                      result.counters().stream())
                  .toList()
              : "failed " + result.failedCondition();
        },
        "commit",
        steps.toArray());
  }

  private boolean hasPresentVersion(WriteResult result, List<Object> change) {
    byte[] key = (byte[]) change.get(1);
    return change.getFirst().equals("deletePrefix") || result.version(key) == versionOf(key);
  }

  private List<Object> condition(KvBatch batch) {
    byte[] key = pick(KEYS);
    byte[] value = value();
    int ahead = random.nextInt(4) / 3;
    return switch (random.nextInt(5)) {
      case 0 -> step(batch.ifAbsent(key), "ifAbsent", key);
      case 1 -> step(batch.ifPresent(key), "ifPresent", key);
      case 2 -> step(batch.ifValue(key, value), "ifValue", key, value);
      default -> step(batch.ifVersion(key, versionOf(key) + ahead), "ifVersion", key, ahead);
    };
  }

  private List<Object> change(KvBatch batch) {
    byte[] key = pick(KEYS);
    byte[] value = value();
    long delta = delta();
    Duration ttl = ttl();
    return switch (random.nextInt(8)) {
      case 0 -> step(batch.put(key, value), "put", key, value);
      case 1 -> step(batch.put(key, value, ttl), "put", key, value, ttl);
      case 2 -> step(batch.putKeepingTtl(key, value), "putKeepingTtl", key, value);
      case 3 -> step(batch.delete(key), "delete", key);
      case 4 -> step(batch.deletePrefix(key), "deletePrefix", key);
      case 5 -> step(batch.touch(key, ttl), "touch", key, ttl);
      case 6 -> step(batch.increment(key, delta), "increment", key, delta);
      default -> step(batch.increment(key, delta, ttl), "increment", key, delta, ttl);
    };
  }

  /** The record of a call that has just been made on a batch. */
  private static List<Object> step(KvBatch unused, Object... call) {
    return List.of(call);
  }

  private void transact() {
    List<byte[]> all = new ArrayList<>(KEYS);
    Collections.shuffle(all, random);
    List<byte[]> keys = all.subList(0, random.nextInt(1, 4));
    List<String> edits = keys.stream().map(_ -> pick(List.of("keep", "append", "delete"))).toList();
    record(
        () ->
            client.transact(tx ->
                IntStream.range(0, keys.size())
                    .mapToObj(i -> edit(tx, keys.get(i), edits.get(i)))
                    .toList()),
        "transact",
        keys,
        edits);
  }

  private static String edit(KvTransaction tx, byte[] key, String edit) {
    Optional<String> old = tx.get(key).map(KvEntry::valueText);
    Optional<String> text =
        switch (edit) {
          case "keep" -> old;
          case "append" -> Optional.of(old.orElse("") + "1");
          default -> Optional.empty();
        };
    Optional<byte[]> next = text.map(value -> value.getBytes(UTF_8));
    next.ifPresentOrElse(value -> tx.putKeepingTtl(key, value), () -> tx.delete(key));
    return hex(next);
  }

  private void scan() {
    Map<String, Object> given = new LinkedHashMap<>();
    boolean reverse = random.nextBoolean();
    given.put("reverse", reverse);
    ScanOptions options =
        ScanOptions.prefix(maybe(given, "prefix"))
            .from(maybe(given, "start"))
            .to(maybe(given, "end"));
    byte[] after = maybe(given, "after");
    if (after.length > 0) {
      options = reverse ? options.to(after) : options.from(Arrays.copyOf(after, after.length + 1));
    }
    if (random.nextBoolean()) {
      int limit = random.nextInt(1, 5);
      given.put("limit", limit);
      options = options.limit(limit);
    }
    if (random.nextBoolean()) {
      given.put("keysOnly", true);
      options = options.keysOnly();
    }
    ScanOptions chosen = reverse ? options.reversed() : options;
    record(() -> entries(chosen), "scan", given);
  }

  /** A bound that is given now and then; else empty, which the Java client takes for none. */
  private byte[] maybe(Map<String, Object> given, String option) {
    if (random.nextInt(4) > 0) {
      return new byte[0];
    }
    byte[] bound = pick(KEYS);
    given.put(option, bound);
    return bound;
  }

  private List<String> entries(ScanOptions options) {
    try (Stream<KvEntry> entries = client.stream(options)) {
      return entries.map(SeededCalls::show).toList();
    }
  }

  private List<String> changesUpTo(KvWatch watch, String last) {
    client.put(last, "");
    List<KvChange> seen = new ArrayList<>();
    while (seen.isEmpty() || !seen.getLast().keyText().equals(last)) {
      seen.addAll(watch.next().changes());
    }
    return seen.stream()
        .map(change ->
            change instanceof KvChange.Put put
                ? show(put.entry())
                : HEX.formatHex(change.key()) + " gone")
        .toList();
  }

  /** Now and then one that is refused. */
  private byte[] key() {
    return random.nextInt(20) > 0 ? pick(KEYS) : new byte[pick(List.of(0, 20_000))];
  }

  private byte[] value() {
    return pick(VALUES).getBytes(UTF_8);
  }

  private long delta() {
    return pick(List.of(1L, -3L, 0L, (1L << 53) + 1, Long.MIN_VALUE));
  }

  /** Whole hours, so that no key expires; now and then one that is refused. */
  private Duration ttl() {
    return Duration.ofHours(
        random.nextInt(10) > 0 ? random.nextInt(1, 2_000) : pick(List.of(0, -1, 1_000_000)));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private long versionOf(byte[] key) {
    return client.get(key).map(KvEntry::version).orElse(0L);
  }

  private void record(Supplier<Object> call, String method, Object... arguments) {
    Object outcome;
    try {
      outcome = call.get();
    } catch (KvException.InvalidRequest refused) {
      outcome = KvErrors.code(Reason.valueOf(refused.reason().name()));
    }
    outcomes.add(
        new Outcome(
            JSON.toJson(forJs(Stream.concat(Stream.of(method), Stream.of(arguments)).toList())),
            outcome instanceof List<?> parts
                ? parts.stream().map(String::valueOf).collect(Collectors.joining(","))
                : outcome.toString()));
  }

  /** Bytes go as text or as a Buffer, and a number that JSON would round as digits. */
  private Object forJs(Object argument) {
    return switch (argument) {
      case byte[] bytes -> {
        String text = new String(bytes, UTF_8);
        yield Arrays.equals(text.getBytes(UTF_8), bytes) && random.nextBoolean()
            ? text
            : Map.of("hex", HEX.formatHex(bytes));
      }
      case Duration ttl -> ttl.toMillis();
      case Long number when number != number.intValue() -> number.toString();
      case List<?> list -> list.stream().map(this::forJs).toList();
      case Map<?, ?> options ->
          options.entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, option -> forJs(option.getValue())));
      default -> argument;
    };
  }

  private static String hex(Optional<byte[]> value) {
    return value.map(HEX::formatHex).orElse("absent");
  }

  private static String show(KvEntry entry) {
    long hours = entry.timeLeft().map(left -> left.plusMinutes(30).toHours()).orElse(0L);
    return HEX.formatHex(entry.key()) + "=" + HEX.formatHex(entry.value()) + "/" + hours + "h";
  }
}

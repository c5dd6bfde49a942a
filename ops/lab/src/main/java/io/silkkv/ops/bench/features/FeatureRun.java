package io.silkkv.ops.bench.features;

import com.google.common.collect.Lists;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.ops.bench.frame.Bench;
import io.silkkv.ops.local.LocalCluster;
import io.silkkv.ops.page.Statistic;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * One feature at one size, through one API: calls one after the other, each with its check. Only
 * the calls are timed. Every API gets the same keys and values.
 */
final class FeatureRun {
  private static final int VALUE_BYTES = 100;
  private static final int BULK_VALUE_BYTES = 1_000;

  /** Gets and puts choose among so many keys. */
  private static final int KEYS = 100;

  /**
   * What is to be exercised.
   *
   * @param prefix of its keys, which no other exercise has had
   * @param seconds for which calls are begun; there is at least one
   * @param backup a directory that does not exist
   */
  public record Task(
      Feature feature, int size, long seed, double seconds, String prefix, Path backup) {}

  private interface Call<T> {
    T run() throws IOException, InterruptedException;
  }

  private final Task task;
  private final Store store;
  private final Store.Reference reference;
  private final LongSupplier nanoClock;
  private final SplittableRandom random;
  private final List<String> keys;
  private final int valueBytes;
  private final List<Double> millis = new ArrayList<>();

  /** Of the present call. */
  private long timedNanos;

  FeatureRun(Task task, Store store, Store.Reference reference, LongSupplier nanoClock) {
    this.task = task;
    this.store = store;
    this.reference = reference;
    this.nanoClock = nanoClock;
    this.random = new SplittableRandom(task.seed());
    boolean single = task.feature() == Feature.GET || task.feature() == Feature.PUT;
    this.valueBytes =
        single ? task.size() : task.feature().isBulk() ? BULK_VALUE_BYTES : VALUE_BYTES;
    this.keys =
        random
            .longs(single ? KEYS : task.size())
            .mapToObj(number -> task.prefix() + HexFormat.of().toHexDigits(number))
            .toList();
  }

  /**
   * The median of the later half of the calls; the earlier half warms up.
   *
   * @throws OpsException when an answer is wrong
   */
  double millis() throws IOException, InterruptedException {
    try {
      Bench.Action call = prepare();
      long end = nanoClock.getAsLong() + (long) (task.seconds() * 1e9);
      do {
        timedNanos = 0;
        call.run();
        millis.add(timedNanos / 1e6);
        LocalCluster.deleteTree(task.backup());
      } while (nanoClock.getAsLong() - end < 0);
    } finally {
      reference.deletePrefix(task.prefix());
    }
    return Statistic.median(millis.subList(millis.size() / 2, millis.size())).value();
  }

  /** Stores what the feature needs, and returns one call with its check. */
  private Bench.Action prepare() throws IOException, InterruptedException {
    return switch (task.feature()) {
      case GET -> get(fill(), store::get);
      case PUT -> () -> put(store::put, reference::get);
      case BATCH -> () -> write(store::batch);
      case SCAN -> read(fill(), () -> store.scan(task.prefix()));
      case TRANSACTION -> change(() -> store.transact(keys));
      case VIEW -> read(List.copyOf(fill().values()), () -> store.view(keys));
      case COUNTER -> this::count;
      case TTL -> this::expire;
      case WATCH -> this::watch;
      case LOCK -> this::lock;
      case HASH_GET -> get(fillHash(), this::field);
      case HASH_SET -> {
        var _ = fillHash();
        yield () -> put((key, value) -> setFields(Map.of(key, value)), this::field);
      }
      case SCRIPT -> change(() -> ((RespStore) store).script(keys));
      case LOAD -> () -> write(store::load);
      case INGEST -> () -> write(((CommandStore) store)::ingest);
      case BACKUP -> backUp();
      case RESTORE -> restore(fill());
    };
  }

  private interface Getter {
    String get(String key) throws IOException, InterruptedException;
  }

  private interface Putter {
    void put(String key, String value) throws IOException, InterruptedException;
  }

  private interface Writer {
    void write(Map<String, String> entries) throws IOException, InterruptedException;
  }

  private Bench.Action get(Map<String, String> stored, Getter getter) {
    return () -> {
      String key = anyKey();
      check(timed(() -> getter.get(key)).equals(stored.get(key)), "value of " + key);
    };
  }

  private void put(Putter putter, Getter getter) throws IOException, InterruptedException {
    String key = anyKey();
    String value = value();
    time(() -> putter.put(key, value));
    check(getter.get(key).equals(value), "value of " + key);
  }

  private void write(Writer writer) throws IOException, InterruptedException {
    Map<String, String> entries = entries();
    time(() -> writer.write(entries));
    checkStored(entries);
  }

  private <T> Bench.Action read(T stored, Call<T> call) {
    return () -> check(timed(call).equals(stored), "entries");
  }

  private Bench.Action change(Bench.Action call) throws IOException, InterruptedException {
    Map<String, String> entries = fill();
    return () -> {
      time(call);
      entries.replaceAll((key, old) -> Store.changed(old));
      checkStored(entries);
    };
  }

  private void count() throws IOException, InterruptedException {
    long delta = task.size();
    List<Long> sums = Collections.nCopies(keys.size(), (millis.size() + 1) * delta);
    check(timed(() -> store.increment(keys, delta)).equals(sums), "sums");
  }

  private void expire() throws IOException, InterruptedException {
    write(store::putExpiring);
    long left = reference.secondsLeft(anyKey());
    check(left > 0 && left <= Store.TTL.toSeconds(), "TTL");
  }

  private void watch() throws IOException, InterruptedException {
    Map<String, String> entries = entries();
    read(entries, () -> store.watch(task.prefix(), keys.size(), () -> reference.batch(entries)))
        .run();
  }

  private void lock() throws IOException, InterruptedException {
    List<Closeable> held = new ArrayList<>();
    try {
      for (String key : keys) {
        held.add(timed(() -> store.lock(key)));
      }
      check(reference.scan(task.prefix()).size() == keys.size(), "locks");
    } finally {
      for (Closeable lock : held) {
        time(lock::close);
      }
    }
    check(reference.scan(task.prefix()).isEmpty(), "locks after their release");
  }

  private Map<String, String> fillHash() throws IOException {
    Map<String, String> fields = entries();
    setFields(fields);
    return fields;
  }

  private void setFields(Map<String, String> fields) throws IOException {
    ((RespStore) store).hashSet(task.prefix() + "hash", fields);
  }

  private String field(String name) throws IOException {
    return ((RespStore) store).hashGet(task.prefix() + "hash", name);
  }

  /** No compression halves these values. */
  private Bench.Action backUp() throws IOException, InterruptedException {
    long least = (long) fill().size() * valueBytes / 2;
    return () -> check(timed(() -> store.backUp(task.backup())) > least, "size of the backup");
  }

  private Bench.Action restore(Map<String, String> stored) {
    return () -> {
      var _ = store.backUp(task.backup());
      reference.deletePrefix(task.prefix());
      time(() -> ((CommandStore) store).restore(task.backup(), task.prefix()));
      checkStored(stored);
    };
  }

  private <T> T timed(Call<T> call) throws IOException, InterruptedException {
    long began = nanoClock.getAsLong();
    T answer = call.run();
    timedNanos += nanoClock.getAsLong() - began;
    return answer;
  }

  private void time(Bench.Action call) throws IOException, InterruptedException {
    long began = nanoClock.getAsLong();
    call.run();
    timedNanos += nanoClock.getAsLong() - began;
  }

  private Map<String, String> fill() throws IOException, InterruptedException {
    Map<String, String> entries = entries();
    reference.load(entries);
    return entries;
  }

  /** All keys, with new values. */
  private Map<String, String> entries() {
    Map<String, String> entries = new LinkedHashMap<>();
    keys.forEach(key -> entries.put(key, value()));
    return entries;
  }

  private String anyKey() {
    return keys.get(random.nextInt(keys.size()));
  }

  private String value() {
    byte[] noise = new byte[valueBytes];
    random.nextBytes(noise);
    return Base64.getEncoder().encodeToString(noise).substring(0, valueBytes);
  }

  private void checkStored(Map<String, String> entries) throws IOException, InterruptedException {
    for (List<String> part : Lists.partition(keys, Store.BATCH_KEYS)) {
      List<String> stored = reference.view(part);
      for (int i = 0; i < part.size(); i++) {
        check(stored.get(i).equals(entries.get(part.get(i))), "stored values");
      }
    }
  }

  private static void check(boolean right, String what) {
    if (!right) {
      throw new OpsException(ExitCode.FAULT, "wrong " + what);
    }
  }
}

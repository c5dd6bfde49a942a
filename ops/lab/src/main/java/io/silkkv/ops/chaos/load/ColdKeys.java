package io.silkkv.ops.chaos.load;

import com.google.common.collect.Lists;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvClientBuilder;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Incident;
import io.silkkv.ops.chaos.check.IncidentLog;
import io.silkkv.ops.chaos.check.SideCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Gets and conditional updates of keys that are not cached. The other loads use few keys at a time,
 * so replicas would never read ahead or wait for their disks while they apply the log.
 */
public final class ColdKeys implements SideCheck {
  /** The first characters of the keys, which spread them over the shards. One thread has each. */
  private static final String PREFIXES = "1ahqy";

  /** Follows that character. */
  static final String INFIX = "/cold/";

  private static final int KEYS_PER_PREFIX = 2048;

  /** Of all values. */
  public static final long DATA_BYTES =
      (long) PREFIXES.length() * KEYS_PER_PREFIX * ColdKey.VALUE_BYTES;

  private static final String NAME = "cold keys";
  private static final int KEYS_PER_BATCH = 512;
  private static final int REST_MILLIS = 100;
  private static final Duration CALL_DEADLINE = Duration.ofSeconds(4);

  /** The deadline of the first puts and the last reads, which run without faults. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final KvClient client;
  private final SplittableRandom seeds;
  private final CountDownLatch over = new CountDownLatch(1);
  private final IncidentLog incidents;
  private final LongAdder answers = new LongAdder();

  /** Confined to the calling thread. The keys belong to their thread while it runs. */
  private final Map<Thread, List<ColdKey>> prefixes = new LinkedHashMap<>();

  /** Starts nothing yet. */
  public ColdKeys(KvClientBuilder cluster, long seed, LongSupplier nanoClock) {
    this.client = cluster.deadline(TIMEOUT).build();
    this.seeds = new SplittableRandom(seed);
    this.incidents = new IncidentLog(nanoClock);
  }

  @Override
  public void fill() {
    for (int prefix = 0; prefix < PREFIXES.length(); prefix++) {
      String start = PREFIXES.charAt(prefix) + INFIX;
      List<ColdKey> keys =
          IntStream.range(KEYS_PER_PREFIX, 2 * KEYS_PER_PREFIX)
              .mapToObj(number -> new ColdKey(start + number))
              .toList();
      for (List<ColdKey> some : Lists.partition(keys, KEYS_PER_BATCH)) {
        KvBatch batch = KvBatch.create();
        some.forEach(key -> batch.put(key.name(), key.value()));
        client.write(batch);
      }
      SplittableRandom random = seeds.split();
      prefixes.put(new Thread(() -> work(keys, random), "chaos-cold-" + prefix), keys);
    }
  }

  @Override
  public void start() {
    prefixes.keySet().forEach(Thread::start);
  }

  private void work(List<ColdKey> keys, SplittableRandom random) {
    try {
      while (!over.await(REST_MILLIS, TimeUnit.MILLISECONDS)) {
        call(keys.get(random.nextInt(keys.size())), random);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void call(ColdKey key, SplittableRandom random) {
    KvClient quick = client.withDeadline(CALL_DEADLINE);
    try {
      if (random.nextBoolean()) {
        key.update((old, next) ->
                quick
                    .write(KvBatch.create().ifValue(key.name(), old).put(key.name(), next))
                    .applied())
            .ifPresent(this::found);
      } else {
        check(
            key,
            quick
                .reading(random.nextBoolean() ? ReadMode.LEADER : ReadMode.ANY_REPLICA)
                .get(key.name()));
      }
      answers.increment();
    } catch (KvException away) {
      // Faults make calls fail, and the key knows of an open write.
    }
  }

  private void check(ColdKey key, Optional<KvEntry> entry) {
    key.read(entry.map(KvEntry::value).orElse(null)).ifPresent(this::found);
  }

  private void found(String text) {
    incidents.add(Finding.of(NAME, text));
  }

  @Override
  public void finish() throws InterruptedException {
    over.countDown();
    for (var prefix : prefixes.entrySet()) {
      prefix.getKey().join();
      List<ColdKey> keys = prefix.getValue();
      try (KvScan scan =
          client.scan(ScanOptions.all().from(keys.get(0).name()).limit(keys.size()))) {
        keys.forEach(
            key -> check(key, scan.hasNext() ? Optional.of(scan.next()) : Optional.empty()));
      } catch (KvException failure) {
        found("the keys cannot be read after the faults: " + failure.getMessage());
      }
    }
  }

  @Override
  public List<Incident> incidents() {
    return incidents.all();
  }

  @Override
  public String summary() {
    return NAME
        + ": "
        + answers.sum()
        + " gets and conditional updates of "
        + PREFIXES.length() * KEYS_PER_PREFIX
        + " keys";
  }

  @Override
  public void close() {
    over.countDown();
    client.close();
  }
}

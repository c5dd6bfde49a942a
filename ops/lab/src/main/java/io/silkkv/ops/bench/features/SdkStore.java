package io.silkkv.ops.bench.features;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvChange;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvWatch;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WatchOptions;
import io.silkkv.ops.bench.frame.Bench;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Java client. */
record SdkStore(KvClient client) implements Store.Reference {
  SdkStore(String endpoint) {
    this(KvClient.builder().endpoint(endpoint).deadline(TIMEOUT).build());
  }

  @Override
  public String get(String key) {
    return text(client.get(key));
  }

  @Override
  public void put(String key, String value) {
    client.put(key, value);
  }

  @Override
  public void batch(Map<String, String> entries) {
    KvBatch batch = KvBatch.create();
    entries.forEach(batch::put);
    client.write(batch);
  }

  @Override
  public Map<String, String> scan(String prefix) {
    try (Stream<KvEntry> entries = client.stream(ScanOptions.prefix(prefix))) {
      return entries.collect(Collectors.toMap(KvEntry::keyText, KvEntry::valueText));
    }
  }

  @Override
  public void transact(List<String> keys) {
    client.transact(tx -> {
      for (Optional<KvEntry> entry : tx.batchGet(bytes(keys))) {
        tx.put(entry.orElseThrow().keyText(), Store.changed(text(entry)));
      }
      return true;
    });
  }

  @Override
  public List<String> view(List<String> keys) {
    return client.read(view -> view.batchGet(bytes(keys))).stream().map(SdkStore::text).toList();
  }

  @Override
  public void putExpiring(Map<String, String> entries) {
    KvBatch batch = KvBatch.create();
    entries.forEach((key, value) -> batch.put(key, value, TTL));
    client.write(batch);
  }

  @Override
  public Closeable lock(String key) {
    return client.tryLock(key).orElseThrow()::close;
  }

  @Override
  public List<Long> increment(List<String> keys, long delta) {
    KvBatch batch = KvBatch.create();
    keys.forEach(key -> batch.increment(key, delta));
    return client.write(batch).counters();
  }

  @Override
  public Map<String, String> watch(String prefix, int puts, Bench.Action write)
      throws IOException, InterruptedException {
    Map<String, String> seen = new HashMap<>();
    try (KvWatch watch = client.watch(WatchOptions.prefix(prefix))) {
      write.run();
      while (seen.size() < puts) {
        for (KvChange change : watch.poll(TIMEOUT).orElseThrow().changes()) {
          KvEntry entry = ((KvChange.Put) change).entry();
          seen.put(entry.keyText(), entry.valueText());
        }
      }
    }
    return seen;
  }

  @Override
  public long secondsLeft(String key) {
    return client.get(key).flatMap(KvEntry::timeLeft).orElse(Duration.ZERO).toSeconds();
  }

  @Override
  public void deletePrefix(String prefix) {
    client.deletePrefix(prefix);
  }

  private static String text(Optional<KvEntry> entry) {
    return entry.map(KvEntry::valueText).orElse("");
  }

  private static List<byte[]> bytes(List<String> keys) {
    return keys.stream().map(key -> key.getBytes(US_ASCII)).toList();
  }
}

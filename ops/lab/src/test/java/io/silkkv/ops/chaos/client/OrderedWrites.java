package io.silkkv.ops.chaos.client;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvBatch;
import io.silkkv.client.KvEntry;
import io.silkkv.client.ScanOptions;
import io.silkkv.raftsm.sim.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Keys that one client writes in bursts, without waiting for answers. Its writes are numbered, and
 * a put stores its number. They must take effect in that order, so no read may return a write that
 * is older than an acknowledged one.
 */
final class OrderedWrites {
  private static final int BURST = 6;

  /** Two long values fill a page of a scan. */
  private static final List<String> PADDINGS = List.of("", " ".repeat(600));

  /** Of three keys each. Splits fall between the prefixes. */
  private final List<String> prefixes;

  private final Application application;
  private final World world;

  /** By key and number, what each write leaves; empty for a delete. Refused writes are removed. */
  private final Map<String, NavigableMap<Long, String>> writes = new TreeMap<>();

  /** By key, the newest acknowledged write. */
  private final Map<String, Long> acknowledged = new HashMap<>();

  private final List<String> keys;
  private final Mirror mirror;
  private long lastWrite;
  private boolean confirmed;

  OrderedWrites(Application application) {
    this.application = application;
    this.world = application.world;
    this.prefixes =
        Stream.of("c", "k", "w")
            .map(letter -> letter + "+" + application.host.name() + "/")
            .toList();
    this.keys =
        prefixes.stream().flatMap(prefix -> Stream.of(1, 2, 3).map(n -> prefix + n)).toList();
    keys.forEach(key -> writes.put(key, new TreeMap<>(Map.of(0L, ""))));
    this.mirror = new Mirror(application, keys);
    application.repeat(1_000, this::burst);
    application.repeat(600, this::read);
  }

  /** Whether the watch has agreed with a read of all keys since the writes ended. */
  boolean isConfirmed() {
    return confirmed;
  }

  private void burst() {
    String prefix = world.any(prefixes);
    for (int left = world.random().nextInt(BURST); left >= 0 && !application.isCalm(); left--) {
      write(prefix);
    }
  }

  private void write(String prefix) {
    AsyncKvClient client = application.calls();
    String key = world.any(keysOf(prefix));
    String value = Long.toString(++lastWrite);
    switch (world.random().nextInt(20)) {
      case 0 -> track(keysOf(prefix), "", client.deletePrefix(prefix));
      case 1, 2 -> track(List.of(key), "", client.delete(key));
      case 3 -> {
        List<String> pair = Stream.of(key, world.any(keys)).distinct().toList();
        KvBatch batch = KvBatch.create();
        pair.forEach(each -> batch.put(each, value));
        track(pair, value, client.commit(batch));
      }
      default -> track(List.of(key), value, client.put(key, value + world.any(PADDINGS)));
    }
  }

  private void track(List<String> changed, String value, CompletableFuture<?> call) {
    long number = lastWrite;
    world.note("write " + number + " sets " + changed + " to '" + value + "'");
    changed.forEach(key -> writes.get(key).put(number, value));
    application.expect(
        call,
        answer -> {
          world.note("write " + number + " is acknowledged");
          changed.forEach(key -> acknowledged.merge(key, number, Math::max));
        },
        failure -> {
          world.note("write " + number + (failure.maybeApplied() ? " is in doubt" : " is refused"));
          if (!failure.maybeApplied()) {
            changed.forEach(key -> writes.get(key).remove(number));
          }
        });
  }

  private void read() {
    AsyncKvClient client = application.calls();
    String key = world.any(keys);
    String prefix = world.any(prefixes);
    String[] all = keys.toArray(String[]::new);
    switch (world.random().nextInt(6)) {
      case 0 -> check("a batch get", keys, client.batchGet(all).thenApply(OrderedWrites::present));
      case 1 ->
          check("a snapshot", keys, client.snapshotGet(all).thenApply(OrderedWrites::present));
      case 2 -> scan(ScanOptions.prefix(prefix).pageBytes(1 << 10), keysOf(prefix));
      case 3 -> scan(ScanOptions.range("c", "x").pageBytes(1 << 10), keys);
      default ->
          check("a get", List.of(key), client.get(key).thenApply(entry -> present(List.of(entry))));
    }
  }

  private void scan(ScanOptions range, List<String> covered) {
    boolean reversed = world.random().nextBoolean();
    ScanOptions options = world.random().nextBoolean() ? range.snapshot() : range;
    ScanReader reader = new ScanReader(world, reversed);
    application.calls().scan(reversed ? options.reversed() : options).subscribe(reader);
    check("a scan", covered, reader.result());
  }

  private void check(String read, List<String> covered, CompletableFuture<List<KvEntry>> call) {
    Map<String, Long> before = Map.copyOf(acknowledged);
    boolean last = application.isCalm() && covered.equals(keys);
    application.expect(
        call,
        entries -> {
          Map<String, String> found = new TreeMap<>();
          entries.forEach(entry -> found.put(entry.keyText(), entry.valueText().strip()));
          found.keySet().retainAll(covered);
          world.note(read + " finds " + found);
          for (String key : covered) {
            long least = before.getOrDefault(key, 0L);
            String value = found.getOrDefault(key, "");
            if (!writes.get(key).tailMap(least).containsValue(value)) {
              world.found(read + " misses write " + least + ": " + key + " is '" + value + "'");
            }
          }
          confirmed |= last && mirror.shows(found);
        });
  }

  private List<String> keysOf(String prefix) {
    return keys.stream().filter(key -> key.startsWith(prefix)).toList();
  }

  private static List<KvEntry> present(List<Optional<KvEntry>> entries) {
    return entries.stream().flatMap(Optional::stream).toList();
  }
}

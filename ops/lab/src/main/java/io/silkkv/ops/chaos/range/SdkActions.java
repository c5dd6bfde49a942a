package io.silkkv.ops.chaos.range;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WriteResult;
import io.silkkv.ops.chaos.range.Action.Change;
import io.silkkv.ops.chaos.range.Action.Read;
import io.silkkv.ops.chaos.txn.WriteOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Actions in the terms of the SDK, and its answers in those of the checkers. */
final class SdkActions {
  private static final int PAGE_BYTES = 1 << 10;

  private SdkActions() {}

  static ScanOptions options(Read read) {
    ScanOptions options =
        ScanOptions.range(Slots.bound(read.from()), Slots.bound(read.to()))
            .limit(read.limit())
            .pageBytes(PAGE_BYTES);
    return read.reversed() ? options.reversed() : options;
  }

  static KvBatch batch(CallPlan plan) {
    KvBatch batch = KvBatch.create();
    for (Change change : plan.changes()) {
      String key = Slots.key(change.from());
      String value = Long.toString(change.value());
      Duration ttl = Duration.ofMillis(change.ttlMillis());
      var _ =
          switch (change.kind()) {
            case PUT -> ttl.isZero() ? batch.put(key, value) : batch.put(key, value, ttl);
            case DELETE -> batch.delete(key);
            case DELETE_RANGE -> batch.deleteRange(key, Slots.bound(change.to()));
            case INCREMENT -> batch.increment(key, 1);
            case TOUCH -> batch.touch(key, ttl);
          };
    }
    return batch;
  }

  static void make(Change change, KvTransaction transaction) {
    String key = Slots.key(change.from());
    String value = Long.toString(change.value());
    Duration ttl = Duration.ofMillis(change.ttlMillis());
    switch (change.kind()) {
      case PUT -> {
        if (ttl.isZero()) {
          transaction.put(key, value);
        } else {
          transaction.put(key, value, ttl);
        }
      }
      case DELETE -> transaction.delete(key);
      case DELETE_RANGE -> transaction.deleteRange(key, Slots.bound(change.to()));
      case INCREMENT -> transaction.increment(key, 1);
      case TOUCH -> transaction.touch(key, ttl);
    }
  }

  static Map<Integer, Long> versions(CallPlan plan, WriteResult result) {
    Map<Integer, Long> versions = new TreeMap<>();
    for (Change change : plan.changes()) {
      if (change.kind() != Change.Kind.DELETE_RANGE) {
        versions.put(change.from(), result.version(Slots.key(change.from())));
      }
    }
    return versions;
  }

  static Sight got(Optional<KvEntry> entry) {
    return scanned(entry.stream().toList());
  }

  static Sight scanned(List<KvEntry> entries) {
    return Sight.of(entries.stream().map(SdkActions::row).toList());
  }

  private static Sight.Row row(KvEntry entry) {
    return new Sight.Row(
        Slots.of(entry.keyText()), Long.parseLong(entry.valueText()), entry.version());
  }

  static WriteOutcome outcome(KvException failure) {
    return failure.maybeApplied() ? WriteOutcome.UNKNOWN : WriteOutcome.REFUSED;
  }
}

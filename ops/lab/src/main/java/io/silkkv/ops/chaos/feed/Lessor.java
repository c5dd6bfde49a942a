package io.silkkv.ops.chaos.feed;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.chaos.check.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;

/** Puts keys with a TTL, touches some, and reads them around their end. For one thread. */
final class Lessor {
  /** Far less than clocks jump, and more than most runs last: these end up in the digests. */
  static final Duration LONG_TTL = Duration.ofHours(1);

  private static final int MAX_PENDING = 16;
  private static final int READS_PER_STEP = 3;

  private final Ledger ledger;
  private final KvClient client;
  private final Random random;

  /** Short leases that no read has found gone yet. */
  private final List<ExpiringKey> pending = new ArrayList<>();

  private int next;

  Lessor(Ledger ledger, KvClient client, Random random) {
    this.ledger = ledger;
    this.client = client;
    this.random = random;
  }

  void step() {
    if (pending.size() < MAX_PENDING) {
      put(next++);
    }
    for (int i = 0; i < READS_PER_STEP && !pending.isEmpty(); i++) {
      ExpiringKey lease = pending.get(random.nextInt(pending.size()));
      if (random.nextInt(12) == 0) {
        touch(lease);
      } else {
        read(lease);
      }
      pending.removeIf(ExpiringKey::isGone);
    }
    ExpiringKey old = ledger.leases.get(random.nextInt(next));
    if (old != null) {
      read(old);
    }
  }

  /** Reads all short leases once; whether they are gone, or one is found to be late. */
  boolean allGone() {
    pending.forEach(this::read);
    pending.removeIf(ExpiringKey::isGone);
    return pending.isEmpty() || !ledger.incidents().isEmpty();
  }

  /** Judges every lease by a scan. */
  void lastLook() {
    long called = ledger.now();
    var present = new HashSet<String>();
    try (var keys = client.stream(ScanOptions.all().keysOnly())) {
      keys.map(KvEntry::keyText).filter(key -> Ledger.leaseNumber(key) >= 0).forEach(present::add);
    }
    long ended = ledger.now();
    ledger.leases.values().forEach(one -> one.read(called, ended, present.contains(one.key())));
  }

  private void put(int number) {
    Duration ttl =
        random.nextInt(10) == 0 ? LONG_TTL : Duration.ofMillis(300 + random.nextInt(3_000));
    String key = Ledger.leaseKey(number);
    long called = ledger.now();
    try {
      client.put(key, "lease", ttl);
    } catch (KvException failure) {
      // Nothing can be said about a key that may not be there.
      return;
    }
    ExpiringKey lease = new ExpiringKey(key, ttl, called, ledger.now(), ledger::found);
    ledger.leases.put(number, lease);
    if (!ttl.equals(LONG_TTL)) {
      pending.add(lease);
    }
  }

  private void touch(ExpiringKey lease) {
    long called = ledger.now();
    try {
      boolean present = client.touch(lease.key(), lease.ttl());
      lease.touched(called, ledger.now(), present);
    } catch (KvException failure) {
      lease.mayBeTouched(ledger.now());
    }
  }

  private void read(ExpiringKey lease) {
    ReadMode mode = random.nextBoolean() ? ReadMode.LEADER : ReadMode.ANY_REPLICA;
    long called = ledger.now();
    try {
      var entry = client.reading(mode).get(lease.key());
      lease.read(called, ledger.now(), entry.isPresent());
      if (entry.isPresent() && entry.get().timeLeft().isEmpty()) {
        ledger.found(Finding.of(ExpiringKey.NAME, lease.key() + " has lost its TTL"));
      }
    } catch (KvException failure) {
      // A read without an answer says nothing.
    }
  }
}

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

/** Puts keys with a lifetime, touches some, and reads them around their end. For one thread. */
final class Lessor {
  /** Far less than clocks jump, and more than most runs last: these end up in the digests. */
  static final Duration LONG_LIFETIME = Duration.ofHours(1);

  private static final int MOST_PENDING = 16;
  private static final int READS_PER_STEP = 3;

  private final Ledger ledger;
  private final KvClient client;
  private final Random random;

  /** Short leases that no read has found gone yet. */
  private final List<Lease> pending = new ArrayList<>();

  private int next;

  Lessor(Ledger ledger, KvClient client, Random random) {
    this.ledger = ledger;
    this.client = client;
    this.random = random;
  }

  void step() {
    if (pending.size() < MOST_PENDING) {
      put(next++);
    }
    for (int i = 0; i < READS_PER_STEP && !pending.isEmpty(); i++) {
      Lease lease = pending.get(random.nextInt(pending.size()));
      if (random.nextInt(12) == 0) {
        touch(lease);
      } else {
        read(lease);
      }
      pending.removeIf(Lease::isGone);
    }
    Lease old = ledger.leases.get(random.nextInt(next));
    if (old != null) {
      read(old);
    }
  }

  /** Reads all short leases once; whether they are gone, or one is found to be late. */
  boolean allGone() {
    pending.forEach(this::read);
    pending.removeIf(Lease::isGone);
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
    Duration lifetime =
        random.nextInt(10) == 0 ? LONG_LIFETIME : Duration.ofMillis(300 + random.nextInt(3_000));
    String key = Ledger.leaseKey(number);
    long called = ledger.now();
    try {
      client.put(key, "lease", lifetime);
    } catch (KvException failure) {
      // Nothing can be said about a key that may not be there.
      return;
    }
    Lease lease = new Lease(key, lifetime, called, ledger.now(), ledger::found);
    ledger.leases.put(number, lease);
    if (!lifetime.equals(LONG_LIFETIME)) {
      pending.add(lease);
    }
  }

  private void touch(Lease lease) {
    long called = ledger.now();
    try {
      boolean present = client.touch(lease.key(), lease.lifetime());
      lease.touched(called, ledger.now(), present);
    } catch (KvException failure) {
      lease.mayBeTouched(ledger.now());
    }
  }

  private void read(Lease lease) {
    ReadMode mode = random.nextBoolean() ? ReadMode.LEADER : ReadMode.ANY_REPLICA;
    long called = ledger.now();
    try {
      var entry = client.reading(mode).get(lease.key());
      lease.read(called, ledger.now(), entry.isPresent());
      if (entry.isPresent() && entry.get().timeLeft().isEmpty()) {
        ledger.found(Finding.of(Lease.NAME, lease.key() + " has lost its lifetime"));
      }
    } catch (KvException failure) {
      // A read without an answer says nothing.
    }
  }
}

package io.silkkv.ops.chaos.load;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ReadMode;
import io.silkkv.client.ScanOptions;
import io.silkkv.client.WriteResult;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.SetCheck;
import io.silkkv.ops.chaos.history.Counter;
import io.silkkv.ops.chaos.history.Element;
import io.silkkv.ops.chaos.history.RegisterOperation;
import io.silkkv.ops.chaos.history.ScanResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * One caller: one operation after the other, at its rate, each recorded with what is known of its
 * outcome. What failed for certain has no effect and leaves no operation; a write that may have
 * been applied stays open for ever. For one thread.
 */
final class ChaosWorker implements Runnable {
  private static final int SCAN_LIMIT = 150;

  private final int id;
  private final ChaosLoad load;
  private final KvClient client;
  private final Random random;
  private final boolean reader;
  private long next;

  /**
   * @param reader whether nearly all its operations are reads: it shares its client with readers
   *     only, which so learn late of new leaders
   */
  ChaosWorker(int id, ChaosLoad load, KvClient client, Random random, boolean reader) {
    this.id = id;
    this.load = load;
    this.client = client;
    this.random = random;
    this.reader = reader;
  }

  @Override
  public void run() {
    next = load.now() + random.nextLong(load.intervalNanos());
    while (!load.isOver() && !Thread.currentThread().isInterrupted()) {
      pause();
      Generation generation = load.enter();
      try {
        step(generation);
      } catch (IllegalArgumentException garbled) {
        generation.finding(Finding.of("values", "worker " + id + ": " + garbled.getMessage()));
      } finally {
        generation.leave();
      }
    }
  }

  private void pause() {
    long now = load.now();
    while (next - now > 0 && !load.isOver() && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(next - now);
      now = load.now();
    }
    // After an outage nobody catches up: the load stays what it was.
    next = Math.max(next, now - 4 * load.intervalNanos()) + load.intervalNanos();
  }

  private void step(Generation generation) {
    List<Register> registers = generation.registers();
    Register register = registers.get(random.nextInt(registers.size()));
    int dice = random.nextInt(100);
    if (reader ? dice < 90 : dice < 34) {
      get(register);
    } else if (reader || dice < 38) {
      scan(generation);
    } else if (dice < 54) {
      put(register);
    } else if (dice < 62) {
      compareAndSet(register);
    } else if (dice < 66) {
      delete(register);
    } else if (dice < 70) {
      putIfAbsent(register);
    } else if (dice < 82) {
      increment(generation.counters().get(random.nextInt(generation.counters().size())));
    } else if (dice < 94) {
      add(generation);
    } else {
      remove(generation);
    }
  }

  /** Reads at any replica must be as linearizable as those at the leader. */
  private KvClient readingClient() {
    return !reader && random.nextInt(3) == 0 ? client.reading(ReadMode.ANY_REPLICA) : client;
  }

  /** The state of a register; negative when there was no answer. */
  private int get(Register register) {
    long called = load.now();
    try {
      Optional<KvEntry> found = readingClient().get(bytes(register.key()));
      long ended = load.now();
      int state = found.map(entry -> state(register, entry)).orElse(RegisterOperation.ABSENT);
      register.add(RegisterOperation.read(id, called, ended, state));
      load.successTimes().done(ended);
      return state;
    } catch (KvException e) {
      load.failed(e);
      return -1;
    }
  }

  static int state(Register register, KvEntry entry) {
    try {
      int number = Math.toIntExact(ChaosValues.number(entry.value()));
      register.version(number, entry.version());
      register.seen(number);
      return number;
    } catch (IllegalArgumentException garbled) {
      register.finding("values", String.valueOf(garbled.getMessage()));
      throw garbled;
    }
  }

  private void put(Register register) {
    int number = load.nextNumber();
    long called = load.now();
    try {
      long version = client.put(bytes(register.key()), ChaosValues.of(number));
      long ended = load.now();
      register.add(RegisterOperation.write(id, called, ended, number));
      register.version(number, version);
      load.successTimes().done(ended);
    } catch (KvException e) {
      if (load.failed(e)) {
        register.add(RegisterOperation.write(id, called, RegisterOperation.OPEN, number));
      } else {
        register.refused(number);
      }
    }
  }

  private void delete(Register register) {
    long called = load.now();
    try {
      long _ = client.delete(bytes(register.key()));
      long ended = load.now();
      register.add(RegisterOperation.write(id, called, ended, RegisterOperation.ABSENT));
      load.successTimes().done(ended);
    } catch (KvException e) {
      if (load.failed(e)) {
        register.add(
            RegisterOperation.write(id, called, RegisterOperation.OPEN, RegisterOperation.ABSENT));
      }
    }
  }

  private void compareAndSet(Register register) {
    int expected = get(register);
    if (expected > RegisterOperation.ABSENT) {
      byte[] key = bytes(register.key());
      int number = load.nextNumber();
      conditional(
          register,
          expected,
          number,
          KvBatch.create().ifValue(key, ChaosValues.of(expected)).put(key, ChaosValues.of(number)));
    }
  }

  private void putIfAbsent(Register register) {
    byte[] key = bytes(register.key());
    int number = load.nextNumber();
    conditional(
        register,
        RegisterOperation.ABSENT,
        number,
        KvBatch.create().ifAbsent(key).put(key, ChaosValues.of(number)));
  }

  private void conditional(Register register, int expected, int number, KvBatch batch) {
    long called = load.now();
    try {
      WriteResult result = client.write(batch);
      long ended = load.now();
      if (result.applied()) {
        register.add(RegisterOperation.compareAndSet(id, called, ended, expected, number));
        register.version(number, result.version());
      } else {
        register.miss(id, called, ended, expected, result.foundVersion());
        register.refused(number);
      }
      load.successTimes().done(ended);
    } catch (KvException e) {
      if (load.failed(e)) {
        register.add(
            RegisterOperation.compareAndSet(id, called, RegisterOperation.OPEN, expected, number));
      } else {
        register.refused(number);
      }
    }
  }

  private void increment(Counter counter) {
    byte[] key = bytes(counter.key());
    boolean writing = false;
    try {
      Optional<KvEntry> found = client.get(key);
      long value = found.isPresent() ? ChaosValues.number(found.get().value()) : 0;
      KvBatch step = KvBatch.create().put(key, ChaosValues.of(value + 1));
      found.ifPresentOrElse(
          entry -> step.ifVersion(key, entry.version()), () -> step.ifAbsent(key));
      writing = true;
      WriteResult result = client.write(step);
      load.successTimes().done(load.now());
      if (result.applied()) {
        counter.acknowledged(id, value + 1);
      }
    } catch (KvException e) {
      if (load.failed(e) && writing) {
        counter.unknown();
      }
    }
  }

  private void add(Generation generation) {
    int number = load.nextNumber();
    Element element = generation.newElement(random, number);
    long called = load.now();
    element.addCalled(called);
    try {
      long _ = client.put(bytes(element.key()), ChaosValues.of(number));
      long ended = load.now();
      element.addDone(ended);
      generation.removable(element);
      load.successTimes().done(ended);
    } catch (KvException e) {
      if (!load.failed(e)) {
        element.addRefused();
      }
    }
  }

  private void remove(Generation generation) {
    Element element = generation.takeRemovable(random);
    if (element == null) {
      return;
    }
    long called = load.now();
    element.removeCalled(called);
    try {
      long _ = client.delete(bytes(element.key()));
      long ended = load.now();
      element.removeDone(ended);
      load.successTimes().done(ended);
    } catch (KvException e) {
      if (!load.failed(e)) {
        element.removeRefused();
        generation.removable(element);
      }
    }
  }

  /** Over one to eight prefixes, and so often over the edge of a shard. */
  private void scan(Generation generation) {
    int first = random.nextInt(Generation.PREFIXES.size());
    int last = Math.min(Generation.PREFIXES.size() - 1, first + random.nextInt(8));
    String from = Generation.PREFIXES.get(first);
    String to = Generation.PREFIXES.get(last) + "~";
    boolean reverse = random.nextBoolean();
    ScanOptions options = ScanOptions.range(from, to).limit(SCAN_LIMIT).pageBytes(16 << 10);
    options = reverse ? options.reversed() : options;
    options = random.nextInt(3) == 0 ? options.snapshot() : options;
    long called = load.now();
    List<String> keys = new ArrayList<>();
    int entries = 0;
    String end = "";
    try (KvScan scan = readingClient().scan(options)) {
      while (scan.hasNext()) {
        KvEntry entry = scan.next();
        end = entry.keyText();
        entries++;
        if (generation.ownsElement(end)) {
          keys.add(end);
          checkValue(generation, entry);
        }
      }
      long ended = load.now();
      if (entries == SCAN_LIMIT) {
        // It saw the range up to its last key, whatever kind of key that was.
        from = reverse ? end : from;
        to = reverse ? to : end + "\0";
      }
      generation.addScan(new ScanResult(called, ended, from, to, reverse, keys));
      load.successTimes().done(ended);
    } catch (KvException e) {
      load.failed(e);
    }
  }

  private static void checkValue(Generation generation, KvEntry entry) {
    String key = entry.keyText();
    long number = ChaosValues.number(entry.value());
    if (!key.endsWith("/" + number)) {
      generation.finding(
          Finding.of(SetCheck.NAME, key + " holds the value of the element " + number));
    }
  }

  static byte[] bytes(String key) {
    return key.getBytes(StandardCharsets.UTF_8);
  }
}

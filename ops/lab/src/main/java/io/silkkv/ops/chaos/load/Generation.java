package io.silkkv.ops.chaos.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.history.Counter;
import io.silkkv.ops.chaos.history.Element;
import io.silkkv.ops.chaos.history.ScanResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The keys that are used for some seconds, and all that was seen of them. Histories stay short this
 * way: an operation whose outcome is unknown burdens its own generation only, and memory is bounded
 * by the generations that are not judged yet. Thread-safe.
 *
 * <pre>
 * key  := prefix '/' kind generation '/' number
 * prefix := one of {@link #PREFIXES}, spread over all shards
 * kind := 'r' register | 'c' counter | 's' element of the set
 * </pre>
 */
final class Generation {
  /** First characters of keys; each of up to 36 evenly cut shards has some. */
  static final List<String> PREFIXES =
      ChaosLoad.PREFIXES.chars().mapToObj(Character::toString).toList();

  /** Few, so that workers contend for them. They move on by one prefix with each generation. */
  private static final int REGISTERS = 12;

  private static final int COUNTERS = 4;

  private final int number;
  private final long beganAt;
  private final List<Register> registers = new ArrayList<>();
  private final List<Counter> counters = new ArrayList<>();
  private final AtomicInteger users = new AtomicInteger();

  @GuardedBy("this")
  private final List<Element> elements = new ArrayList<>();

  /** Elements that were added for certain and that nobody removes yet. */
  @GuardedBy("this")
  private final List<Element> removable = new ArrayList<>();

  @GuardedBy("this")
  private final List<ScanResult> scans = new ArrayList<>();

  @GuardedBy("this")
  private final List<Finding> findings = new ArrayList<>();

  Generation(int number, long beganAt) {
    this.number = number;
    this.beganAt = beganAt;
    for (int i = 0; i < REGISTERS; i++) {
      registers.add(new Register(prefix(i, REGISTERS) + "/r" + number + "/" + i));
    }
    for (int i = 0; i < COUNTERS; i++) {
      counters.add(new Counter(prefix(i, COUNTERS) + "/c" + number + "/" + i));
    }
  }

  private String prefix(int index, int count) {
    return PREFIXES.get((number + index * PREFIXES.size() / count) % PREFIXES.size());
  }

  int number() {
    return number;
  }

  /** Nanoseconds of the recorder's clock. */
  long beganAt() {
    return beganAt;
  }

  List<Register> registers() {
    return registers;
  }

  List<Counter> counters() {
    return counters;
  }

  /** A worker begins an operation on this generation. */
  void enter() {
    users.incrementAndGet();
  }

  /** The operation has ended, whatever its outcome. */
  void leave() {
    users.decrementAndGet();
  }

  /** Whether an operation is under way. */
  boolean isUsed() {
    return users.get() > 0;
  }

  /** First characters of the keys of all its elements in a prefix. */
  String setPrefix(String prefix) {
    return prefix + "/s" + number + "/";
  }

  /** Whether a key is one of an element of this generation. */
  boolean ownsElement(String key) {
    return key.startsWith("/s" + number + "/", 1);
  }

  /** A new element that nobody tried to add yet. */
  Element newElement(Random random, int value) {
    String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
    Element element = new Element(setPrefix(prefix) + value, value);
    synchronized (this) {
      elements.add(element);
    }
    return element;
  }

  /** An element was added for certain. */
  synchronized void removable(Element element) {
    removable.add(element);
  }

  /** An element for the caller to remove; nobody else gets it. */
  synchronized @Nullable Element takeRemovable(Random random) {
    if (removable.isEmpty()) {
      return null;
    }
    int index = random.nextInt(removable.size());
    Element taken = removable.get(index);
    removable.set(index, removable.getLast());
    removable.remove(removable.size() - 1);
    return taken;
  }

  synchronized void addScan(ScanResult result) {
    scans.add(result);
  }

  synchronized List<Element> elements() {
    return List.copyOf(elements);
  }

  /** Writes of all kinds that the cluster said it had made. */
  long acknowledged() {
    long count = registers.stream().mapToLong(Register::acknowledged).sum();
    count += counters.stream().mapToLong(counter -> counter.steps().acknowledged()).sum();
    for (Element element : elements()) {
      count += element.addedAt() == Element.NEVER ? 0 : 1;
      count += element.removedAt() == Element.NEVER ? 0 : 1;
    }
    return count;
  }

  synchronized List<ScanResult> scans() {
    return List.copyOf(scans);
  }

  /** Something is wrong that a single answer shows. */
  synchronized void finding(Finding finding) {
    findings.add(finding);
  }

  synchronized List<Finding> findings() {
    return List.copyOf(findings);
  }
}

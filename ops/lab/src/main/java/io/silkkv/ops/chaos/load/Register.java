package io.silkkv.ops.chaos.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.history.RegisterOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One key, its history, and what is known about its versions. Thread-safe. */
final class Register {
  /** A conditional write that was answered with the version that it found instead. */
  private record Miss(int worker, long called, long ended, int expected, long foundVersion) {}

  private final String key;

  @GuardedBy("this")
  private final List<RegisterOperation> operations = new ArrayList<>();

  @GuardedBy("this")
  private final List<Miss> misses = new ArrayList<>();

  @GuardedBy("this")
  private final Map<Long, Integer> numberOfVersion = new HashMap<>();

  @GuardedBy("this")
  private final Map<Integer, Long> versionOfNumber = new HashMap<>();

  /** Numbers of writes that the cluster refused for certain. */
  @GuardedBy("this")
  private final Set<Integer> refused = new HashSet<>();

  @GuardedBy("this")
  private final List<Finding> findings = new ArrayList<>();

  Register(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  synchronized void add(RegisterOperation operation) {
    operations.add(operation);
  }

  /** A conditional write did not find its state. */
  synchronized void miss(int worker, long called, long ended, int expected, long foundVersion) {
    misses.add(new Miss(worker, called, ended, expected, foundVersion));
  }

  /** A write failed and the cluster promised that it never happens. */
  synchronized void refused(int number) {
    refused.add(number);
  }

  /** An answer said which version a write has: each write has one, each version is one write's. */
  synchronized void version(int number, long version) {
    Integer otherNumber = numberOfVersion.putIfAbsent(version, number);
    Long otherVersion = versionOfNumber.putIfAbsent(number, version);
    if (otherNumber != null && otherNumber != number) {
      finding(
          "versions",
          "version " + version + " is that of writes " + otherNumber + " and " + number);
    }
    if (otherVersion != null && otherVersion != version) {
      finding(
          "exactly-once",
          "write "
              + number
              + " has the versions "
              + otherVersion
              + " and "
              + version
              + ": it was applied twice, or replicas differ");
    }
  }

  /** An answer held a value. */
  synchronized void seen(int number) {
    if (refused.contains(number)) {
      finding("never applied", "write " + number + " was refused for certain, but was read");
    }
  }

  /** Something is wrong with the key. */
  synchronized void finding(String check, String text) {
    // One fault of a kind per key is enough to look at.
    if (findings.stream().noneMatch(known -> known.check().equals(check))) {
      findings.add(Finding.of(check, key + ": " + text));
    }
  }

  synchronized List<Finding> findings() {
    return List.copyOf(findings);
  }

  /** Operations with a known outcome: the others cannot contradict anything. */
  synchronized long answered() {
    return operations.stream().filter(operation -> !operation.isOpen()).count() + misses.size();
  }

  /** Writes that the cluster said it had made. */
  synchronized long acknowledged() {
    return operations.stream().filter(each -> each.writes() && !each.isOpen()).count();
  }

  /** Everything so far; a miss whose version is known has seen that version's write. */
  synchronized List<RegisterOperation> history() {
    List<RegisterOperation> history = new ArrayList<>(operations);
    for (Miss miss : misses) {
      Integer found =
          miss.foundVersion() == 0
              ? Integer.valueOf(RegisterOperation.ABSENT)
              : numberOfVersion.get(miss.foundVersion());
      history.add(
          found == null
              ? RegisterOperation.refused(
                  miss.worker(), miss.called(), miss.ended(), miss.expected())
              : RegisterOperation.read(miss.worker(), miss.called(), miss.ended(), found));
    }
    return history;
  }

  /** What the key may hold after everything: states of writes whose outcome is unknown. */
  synchronized Set<Integer> open() {
    Set<Integer> open = new HashSet<>();
    for (RegisterOperation operation : operations) {
      if (operation.isOpen() && operation.writes()) {
        open.add(operation.next());
      }
    }
    return open;
  }
}

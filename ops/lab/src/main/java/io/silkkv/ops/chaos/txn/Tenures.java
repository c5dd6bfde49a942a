package io.silkkv.ops.chaos.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.ops.chaos.check.Finding;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Whether the holders of a lock follow each other in the order of their tokens. Thread-safe. */
final class Tenures {
  static final String NAME = "locks";

  /** A holder that was paused reports late, but never this late. */
  private static final int KEPT = 1_000;

  private final Consumer<Finding> findings;

  @GuardedBy("this")
  private final Queue<Tenure> recent = new ArrayDeque<>();

  @GuardedBy("this")
  private long count;

  @GuardedBy("this")
  private long refused;

  @GuardedBy("this")
  private long writes;

  Tenures(Consumer<Finding> findings) {
    this.findings = findings;
  }

  /** In any order. */
  synchronized void add(Tenure tenure) {
    if (tenure.firstCount() > 0 && tenure.lastCount() - tenure.firstCount() >= tenure.possible()) {
      found("a write of another holder was applied among those of token " + tenure.token(), tenure);
    }
    for (Tenure other : recent) {
      if (other.token() < tenure.token()) {
        compare(other, tenure);
      } else {
        compare(tenure, other);
      }
    }
    recent.add(tenure);
    if (recent.size() > KEPT) {
      recent.remove();
    }
    count++;
    writes = Math.max(writes, tenure.lastCount());
    refused += tenure.refused();
  }

  private void compare(Tenure former, Tenure later) {
    String token = "token " + former.token();
    if (former.token() == later.token()) {
      found(token + " was given twice", former, later);
    } else if (former.held() - later.acquired() > 0) {
      found(token + " was still held after token " + later.token() + " was given", former, later);
    } else if (later.firstCount() > 0 && former.lastCount() >= later.firstCount()) {
      found("a write of " + token + " was applied after one of " + later.token(), former, later);
    }
  }

  private void found(String text, Tenure... involved) {
    findings.accept(new Finding(NAME, text, Stream.of(involved).map(String::valueOf).toList()));
  }

  synchronized long count() {
    return count;
  }

  /** Fenced writes that the store has refused. */
  synchronized long refused() {
    return refused;
  }

  /** Fenced writes that the store has applied. */
  synchronized long writes() {
    return writes;
  }
}

package io.silkkv.ops.chaos.check;

import io.silkkv.ops.chaos.history.RegisterOperation;
import java.util.List;

/** Tries every order of a few operations: slow, and too simple to be wrong. */
final class BruteForce {
  private BruteForce() {}

  static boolean linearizable(List<RegisterOperation> history) {
    return search(history, new boolean[history.size()], RegisterOperation.ABSENT);
  }

  private static boolean search(List<RegisterOperation> history, boolean[] done, int state) {
    boolean allEnded = true;
    for (int i = 0; i < history.size(); i++) {
      allEnded &= done[i] || history.get(i).isOpen();
    }
    if (allEnded) {
      return true;
    }
    for (int i = 0; i < history.size(); i++) {
      RegisterOperation next = history.get(i);
      if (done[i] || !next.allows(state) || isAfterAnother(history, done, next)) {
        continue;
      }
      done[i] = true;
      if (search(history, done, next.after(state))) {
        return true;
      }
      done[i] = false;
    }
    return false;
  }

  /** Whether another operation that is not placed yet had ended before this one was called. */
  private static boolean isAfterAnother(
      List<RegisterOperation> history, boolean[] done, RegisterOperation next) {
    for (int i = 0; i < history.size(); i++) {
      if (!done[i] && history.get(i).ended() < next.called()) {
        return true;
      }
    }
    return false;
  }
}

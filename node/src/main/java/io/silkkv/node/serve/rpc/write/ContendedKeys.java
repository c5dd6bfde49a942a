package io.silkkv.node.serve.rpc.write;

import io.silkkv.node.cluster.load.HotKeys;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.router.Routing;
import io.silkkv.v1.WriteRequest;
import org.jspecify.annotations.Nullable;

/** Tells {@link HotKeys} which keys the outcome of a write shows writers to compete for. */
final class ContendedKeys {
  /** Of one write. The outcome does not say which key was locked; a hot one recurs among these. */
  private static final int MAX_KEYS = 8;

  private ContendedKeys() {}

  /**
   * @param result null if the write had none
   */
  static void count(WriteRequest write, @Nullable CommandResult result, HotKeys keys) {
    int conditions = write.getConditionsCount();
    if (result instanceof CommandResult.ConditionFailed failed) {
      if (failed.index() >= 0 && failed.index() < conditions) {
        keys.conflicted(write.getConditions(failed.index()).getKey());
      }
    } else if (result instanceof CommandResult.Locked) {
      Routing.keys(write).distinct().limit(MAX_KEYS).forEach(keys::conflicted);
    } else if (result instanceof CommandResult.Applied
        || result instanceof CommandResult.Counted
        || result instanceof CommandResult.Written
        || result instanceof CommandResult.Prepared) {
      for (int i = 0; i < Math.min(conditions, MAX_KEYS); i++) {
        keys.changed(write.getConditions(i).getKey());
      }
    }
  }
}

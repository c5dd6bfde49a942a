package io.silkkv.node.admin;

import org.jspecify.annotations.Nullable;

/** What the page of the web console asks for, as JSON. Calls may wait for most of a second. */
public interface ConsoleData {
  /**
   * A {@code silkkv.v1.ConsoleView}.
   *
   * @param chosenNode whose own curves are wanted; empty for none
   * @param withKeys whether the user may see all keys
   */
  String cluster(String chosenNode, boolean withKeys);

  /**
   * A stretch of time. It counts back from now, because the browser's clock may be wrong.
   *
   * @param agoMillis when it ended
   */
  record Stretch(long millis, long agoMillis) {}

  /**
   * A {@code silkkv.v1.ConsoleHistory}, which may take seconds; null while too many are asked for.
   */
  @Nullable String past(Stretch stretch, String chosenNode, boolean withKeys);

  /** A {@code silkkv.v1.ConsoleShards}. */
  String shards();
}

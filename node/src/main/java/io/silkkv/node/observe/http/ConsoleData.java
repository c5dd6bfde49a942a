package io.silkkv.node.observe.http;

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

  /** A slow period, by this node's clock. */
  record Period(long fromMillis, long toMillis) {}

  /**
   * A range of time.
   *
   * @param untilMillis its end by this node's clock; it ends now at the latest
   * @param period the part whose events and slow calls are wanted; null for all of it
   */
  record TimeRange(long millis, long untilMillis, @Nullable Period period) {}

  /**
   * A {@code silkkv.v1.ConsoleHistory}, which may take seconds; null while too many are asked for.
   */
  @Nullable String past(TimeRange timeRange, String chosenNode, boolean withKeys);

  /** A {@code silkkv.v1.ConsoleShards}. */
  String shards(boolean withKeys);
}

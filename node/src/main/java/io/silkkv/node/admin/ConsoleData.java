package io.silkkv.node.admin;

/** What the page of the web console asks for, as JSON. Calls may wait for most of a second. */
public interface ConsoleData {
  /**
   * A {@code silkkv.v1.ConsoleView}.
   *
   * @param chosenNode whose own curves are wanted; empty for none
   * @param withKeys whether the user may see all keys
   */
  String cluster(String chosenNode, boolean withKeys);

  /** A {@code silkkv.v1.ConsoleShards}. */
  String shards();
}

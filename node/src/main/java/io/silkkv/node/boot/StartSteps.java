package io.silkkv.node.boot;

import io.silkkv.node.cluster.map.ShardMapHolder;
import java.io.IOException;

/** What the owner of a node does during its start, with the sockets that only it has. */
public interface StartSteps {
  StartSteps NONE = new StartSteps() {};

  /**
   * The data directory is locked. What follows may take long, such as a move of the logs. May be
   * called twice.
   */
  default void locked() throws IOException {}

  /** All volumes are checked. No engine is open yet, and no other node has been called. */
  default void loaded(NodeVolumes volumes, ShardMapHolder maps) throws IOException {}
}

package io.silkkv.ops.chaos.check;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** A load with a checker of its own, which an option adds to a run. One thread calls it. */
public interface SideCheck extends Closeable {
  /** Stores what it needs, before any load or watcher begins. */
  default void fill() {}

  /** The cluster must run. */
  void start() throws IOException;

  /** No further fault begins. */
  default void endFaults() {}

  /** Stops the load, and judges the rest. All nodes must run. */
  void finish() throws IOException, InterruptedException;

  /** What did not hold so far. From any thread. */
  List<Incident> incidents();

  /** What was checked, for people. */
  String summary();

  /** Ends everything without a verdict. */
  @Override
  void close();
}

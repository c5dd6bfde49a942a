package io.silkkv.client;

import java.util.List;

/**
 * Changes that belong together.
 *
 * @param changes one or more whole atomic batches, in order, or entries of the first scan
 * @param token goes on behind this event
 * @param caughtUp true once, in an event without changes, for a watch that began with a scan or a
 *     token: all that was acknowledged before it was opened has been delivered
 */
public record WatchEvent(List<KvChange> changes, WatchToken token, boolean caughtUp) {
  public WatchEvent {
    changes = List.copyOf(changes);
  }

  /** Whether it brings nothing but a newer token. */
  boolean isProgress() {
    return changes.isEmpty() && !caughtUp;
  }
}

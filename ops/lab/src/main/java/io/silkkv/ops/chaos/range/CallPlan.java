package io.silkkv.ops.chaos.range;

import java.util.ArrayList;
import java.util.List;

/** What a call is to do, at one moment. Its changes do not depend on what it reads. */
record CallPlan(Way way, List<Action> actions) {
  /** The method of the client. */
  enum Way {
    GET,
    WRITE,
    TRANSACT,
    VIEW,
    SNAPSHOT_SCAN
  }

  List<Action.Read> reads() {
    return all(Action.Read.class);
  }

  List<Action.Change> changes() {
    return all(Action.Change.class);
  }

  boolean writes() {
    return actions.stream().anyMatch(Action.Change.class::isInstance);
  }

  /** Its actions as far as so many reads. */
  CallPlan upToRead(int reads) {
    List<Action> head = new ArrayList<>();
    for (int left = reads; left > 0; left -= head.getLast() instanceof Action.Read ? 1 : 0) {
      head.add(actions.get(head.size()));
    }
    return new CallPlan(way, head);
  }

  private <T> List<T> all(Class<T> type) {
    return actions.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Override
  public String toString() {
    return way + " " + actions;
  }
}

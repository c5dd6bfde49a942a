package io.silkkv.raftsm.ratis;

import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Ratis division of a state machine, and its log. Ratis makes both after the state
 * machine, and takes them away before it. Thread-safe.
 */
final class DivisionLookup {
  private static final Logger LOG = LoggerFactory.getLogger(DivisionLookup.class);

  private final BaseStateMachine machine;

  DivisionLookup(BaseStateMachine machine) {
    this.machine = machine;
  }

  RaftServer.@Nullable Division division() {
    try {
      RaftServer server = machine.getServer().getNow(null);
      return server == null ? null : server.getDivision(machine.getGroupId());
    } catch (IOException gone) {
      LOG.debug("{}: the group is not here yet or is being removed", machine, gone);
      return null;
    }
  }

  /** Null until Ratis has opened it, which it does after it has started the state machine. */
  @Nullable RaftLog log() {
    RaftServer.Division division = division();
    try {
      return division == null ? null : division.getRaftLog();
    } catch (IllegalStateException notOpenYet) {
      return null;
    }
  }

  boolean isOpeningLog() {
    return division() != null && log() == null;
  }

  /** -1 while there is no entry, or no log. */
  long lastIndex() {
    RaftLog log = log();
    TermIndex last = log == null ? null : log.getLastEntryTermIndex();
    return last == null ? -1 : last.getIndex();
  }

  /** -1 while nothing is committed, or there is no log. */
  long committedIndex() {
    RaftLog log = log();
    return log == null ? -1 : log.getLastCommittedIndex();
  }
}

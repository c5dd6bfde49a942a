package io.silkkv.raftsm.ratis.transport;

import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** A state machine that applies entries on a leader's event loop, ahead of Ratis' own thread. */
public interface LoopApplier {
  /**
   * Applies committed entries for as long as nothing can block.
   *
   * @param inLog whether an entry is the very one that the log has at its index
   * @return whether all up to the index are applied
   */
  boolean applyUpTo(long committed, Predicate<LogEntryProto> inLog);
}

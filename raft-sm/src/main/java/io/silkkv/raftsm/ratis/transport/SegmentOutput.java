package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.ratis.log.SegmentChannel;
import io.silkkv.raftsm.ratis.log.ZerosAhead;
import java.io.IOException;
import java.nio.channels.FileChannel;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;

/**
 * Gives Ratis' writer of an open segment a {@link LogChecksum} and a {@link SegmentChannel}. For
 * the log's thread, right after a sync, and once for each segment.
 */
public final class SegmentOutput {
  private SegmentOutput() {}

  /** For the segment that a log has just synced. */
  public static SegmentChannel takeOver(RaftLog log, ZerosAhead zeros) throws IOException {
    Object writer = RatisMember.SEGMENT_OUTPUT.get(RatisMember.LOG_WORKER.get(log));
    return takeOver((SegmentedRaftLogOutputStream) writer, zeros);
  }

  /** Returns the channel that the writer uses from now on. */
  public static SegmentChannel takeOver(SegmentedRaftLogOutputStream writer, ZerosAhead zeros)
      throws IOException {
    Object buffered = RatisMember.BUFFERED_OUTPUT.get(writer);
    var channel = new SegmentChannel((FileChannel) RatisMember.CHANNEL.get(buffered), zeros);
    RatisMember.CHANNEL.set(buffered, channel);
    RatisMember.CHECKSUM.set(writer, new LogChecksum());
    return channel;
  }
}

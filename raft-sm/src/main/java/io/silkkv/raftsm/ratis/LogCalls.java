package io.silkkv.raftsm.ratis;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.raftsm.ratis.metrics.RaftMetrics;
import java.nio.file.Path;
import java.util.Map;
import org.apache.ratis.server.RaftServer;

/**
 * {@linkplain FileSystem#announce Announces} what Ratis does to the segments of a log, so that the
 * node sees a call that hangs. Ratis opens its files itself. But it times each task of the log's
 * thread and each read of an entry, with timers that are ours.
 */
final class LogCalls {
  private static final String OPEN_SEGMENT = "log_inprogress_N";
  private static final String ANY_SEGMENT = "log_N";

  /** A timer does not tell the segment's number, so the name has an N for it. */
  private record Work(String operation, String file) {}

  private static final Map<String, Work> BY_TIMER =
      Map.of(
          "writelogExecutionTime", new Work("write or fsync", OPEN_SEGMENT),
          "startlogsegmentExecutionTime", new Work("creation", OPEN_SEGMENT),
          "finalizelogsegmentExecutionTime", new Work("close or rename", OPEN_SEGMENT),
          "truncatelogExecutionTime", new Work("truncation", ANY_SEGMENT),
          "purgelogExecutionTime", new Work("deletion", ANY_SEGMENT),
          "readEntryLatency", new Work("read", ANY_SEGMENT));

  private LogCalls() {}

  /** From now on, for a division whose log is open. */
  static void announce(RaftServer.Division division, FileSystem files) {
    Path log = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    BY_TIMER.forEach((timer, work) -> {
      Path file = log.resolve(work.file());
      RaftMetrics.accompany(
          division.getMemberId(), timer, () -> files.announce(work.operation(), file));
    });
  }
}

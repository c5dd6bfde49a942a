package io.silkkv.ops;

import io.silkkv.ops.base.ExitCode;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;

/**
 * {@code bin/silkkv}, when it stays as the parent of a short command. It does so to tell a JVM that
 * could not start, whose exit code is 1, from a command that found nothing.
 */
final class WaitingLauncher {
  /** Its process id; 0 if this JVM has taken its place. */
  private static final long PID = Long.getLong("silkkv.waiting-launcher", 0);

  /** The launcher turns this back into {@link ExitCode#NOT_FOUND}. */
  private static final int NOT_FOUND = 101;

  private static final long CHECK_MILLIS = 100;

  private WaitingLauncher() {}

  /** What to end with, so that the user sees {@code exitCode}. */
  static int encode(int exitCode) {
    return PID != 0 && exitCode == ExitCode.NOT_FOUND ? NOT_FOUND : exitCode;
  }

  /** Ends this process once the launcher is gone, which cannot pass on a SIGKILL. */
  static void exitWithLauncher() {
    if (PID == 0) {
      return;
    }
    TimerTask check =
        new TimerTask() {
          @Override
          public void run() {
            if (!isAbove(ProcessHandle.current())) {
              Runtime.getRuntime().halt(ExitCode.FAULT);
            }
          }
        };
    new Timer("silkkv-launcher-check", true).schedule(check, CHECK_MILLIS, CHECK_MILLIS);
  }

  /** A killed process loses its children at once, while it may be listed for much longer. */
  private static boolean isAbove(ProcessHandle process) {
    Optional<ProcessHandle> parent = process.parent();
    return parent.isPresent() && (parent.get().pid() == PID || isAbove(parent.get()));
  }
}

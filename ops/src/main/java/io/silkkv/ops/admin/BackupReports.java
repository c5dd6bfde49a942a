package io.silkkv.ops.admin;

import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.RecordBackupRequest;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Reports finished backups and restore points to their cluster, so that it can show when they stop.
 * A backup is good without its report, so a failure gives only a note. Thread-safe.
 */
public final class BackupReports {
  private final AdminClient admin;
  private final Consumer<String> note;
  private final AtomicBoolean failing = new AtomicBoolean();

  /**
   * @param note gets the first of each series of failures
   */
  public BackupReports(AdminClient admin, Consumer<String> note) {
    this.admin = admin;
    this.note = note;
  }

  /** Reports a backup, by the date of its cut. */
  public void backup(Instant taken) {
    report(RecordBackupRequest.newBuilder().setBackupUnixMillis(taken.toEpochMilli()).build());
  }

  /** Lets the alert for missing restore points fire, also before there is one. */
  public void expectPoints() {
    report(RecordBackupRequest.newBuilder().setExpectsPoints(true).build());
  }

  /** Reports any of the dates. */
  public void report(RecordBackupRequest dates) {
    try {
      admin.recordBackup(dates);
      failing.set(false);
    } catch (OpsException e) {
      if (!failing.getAndSet(true)) {
        note.accept(
            (dates.hasBackupUnixMillis()
                    ? "the backup is complete, but status and alerts may not show it: "
                    : "status and alerts may not show the state of the restore points: ")
                + e.getMessage());
      }
    }
  }
}

package io.silkkv.raftsm.ratis.transport;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/** Where Ratis keeps the writer of a group's term and vote. */
public final class TermFileSlot {
  private TermFileSlot() {}

  /** Call it before Ratis opens the group's log. */
  @SuppressWarnings("unchecked") // Ratis reads it only as that interface.
  public static void fill(RaftStorage storage, RaftStorageMetadataFile writer) {
    if (storage instanceof RaftStorageImpl) {
      Object slot = RatisMember.TERM_WRITER.get(RatisMember.TERM_FILE.get(storage));
      ((AtomicReference<RaftStorageMetadataFile>) slot).set(writer);
    }
  }
}

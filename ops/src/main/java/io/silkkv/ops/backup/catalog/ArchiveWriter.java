package io.silkkv.ops.backup.catalog;

import com.google.protobuf.MessageLite;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * Stores the segments and points of one run of a follower. Fails with {@link OpsException}.
 * Thread-safe.
 */
public final class ArchiveWriter implements AutoCloseable {
  private final BackupCatalog catalog;
  private final BackupLock ownLock;
  private final AtomicLong segments = new AtomicLong();

  ArchiveWriter(BackupCatalog catalog) {
    this.catalog = catalog;
    this.ownLock = BackupLock.take(catalog.store(), BackupLock.Kind.FOLLOW, catalog.runtime());
    boolean begun = false;
    try {
      catalog.establish();
      var _ = ownLock.writeAndList();
      begun = true;
    } catch (IOException e) {
      throw catalog.failure("write to", e);
    } finally {
      if (!begun) {
        ownLock.close();
      }
    }
  }

  public String run() {
    return ownLock.id();
  }

  /** Whether a prune may have taken this run for dead. */
  public boolean hasLapsed() {
    return ownLock.lapsed();
  }

  /**
   * Stores the next segment durably, the first with number 0. The result adds it to a chain that
   * ends where it begins.
   */
  public UnaryOperator<SegmentChain> append(ChangeSegment segment) {
    SegmentId id = new SegmentId(run(), segments.getAndIncrement());
    long bytes = put(SegmentId.FOLDER + "/" + id.name(), segment);
    return chain -> id.appendTo(chain, segment, bytes);
  }

  /** Makes a point exist. Its base and its segments must be stored. */
  public void publish(PointName name, RestorePoint point) {
    var _ = put(name.path(), point);
  }

  private long put(String path, MessageLite message) {
    try {
      return catalog.archive().put(path, message);
    } catch (IOException e) {
      throw catalog.failure("write to", e);
    }
  }

  @Override
  public void close() {
    ownLock.close();
  }
}

package io.silkkv.node.serve.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.api.CorruptionException;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.ShardReplica;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.PinnedShard;
import io.silkkv.raftsm.transfer.PinnedFiles;
import io.silkkv.v1.ShardAtCut;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One shard of a cut. It begins as a view, which is quick to take while writes wait. Flushes and
 * compactions keep what a view sees, so a later checkpoint still has it. From then on hard links
 * keep the files, even if the shard leaves this node. The intents of the same moment become one
 * more file.
 *
 * <p>Thread-safe. The monitor is held during file I/O.
 */
final class ShardImage implements AutoCloseable {
  private final ShardReplica replica;
  private final ReadView view;
  private final FileSystem files;
  private final Path directory;

  /** Empty after the export. */
  @GuardedBy("this")
  private List<Intent> intents;

  /** Null before the export. */
  @GuardedBy("this")
  private @Nullable PinnedFiles pinned;

  /** Takes over the view. */
  ShardImage(ShardReplica replica, PinnedShard shard, FileSystem files, Path directory) {
    this.replica = replica;
    this.view = shard.view();
    this.intents = shard.intents();
    this.files = files;
    this.directory = directory;
  }

  long sequence() {
    return view.sequence();
  }

  /** The time by which its keys expire. */
  long clock() {
    return view.clock();
  }

  /** The shard's state without its data. Only before the export, which gives up the intents. */
  synchronized ShardAtCut describe() {
    if (pinned != null) {
      throw new IllegalArgumentException("the shard is exported already");
    }
    try {
      return ShardAtCut.newBuilder()
          .setSequence(sequence())
          .setClockMillis(clock())
          .setVotes(VotesFile.of(intents, view))
          .build();
    } catch (CorruptionException e) {
      replica.damaged(e);
      throw e;
    }
  }

  /** Returns the sizes of its files by name. May be repeated. */
  synchronized Map<String, Long> export() throws IOException {
    if (pinned == null) {
      checkView();
      if (replica.engine().flushed().sequence() < sequence()) {
        var _ = replica.flush().join();
      }
      PinnedFiles made = PinnedFiles.of(replica.engine(), files, directory);
      try {
        checkView();
        if (!intents.isEmpty()) {
          made = made.with(VotesFile.NAME, VotesFile.of(intents, view).toByteArray());
        }
      } catch (IOException | RuntimeException e) {
        made.close();
        if (e instanceof CorruptionException damage) {
          replica.damaged(damage);
        }
        throw e;
      }
      intents = List.of();
      view.close();
      pinned = made;
    }
    return pinned.sizes();
  }

  /** A repair swaps in an engine that never knew the view. That closes it, and then this throws. */
  private void checkView() {
    view.cursor(null, null).close();
  }

  /** See {@link PinnedFiles#file}. */
  synchronized Path file(String name, long offset, long length) {
    if (pinned == null) {
      throw new IllegalArgumentException("name is no file that Export has listed");
    }
    return pinned.file(name, offset, length);
  }

  /** Fills the rest of a buffer. */
  void read(String name, long offset, ByteBuffer target) throws IOException {
    try (ReadableFile file = files.openUncached(file(name, offset, target.remaining()))) {
      file.read(offset, target, IoClass.TRANSFER);
    }
  }

  /** The replica shares the image's tables, so it needs a repair. */
  void damaged(CorruptionException cause) {
    replica.damaged(cause);
  }

  @Override
  public synchronized void close() {
    view.close();
    if (pinned != null) {
      pinned.close();
    }
  }
}

package io.silkkv.raftsm.ratis.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Stores Ratis' term and vote in {@link RaftMeta}, in the place of Ratis' own writer. That one
 * creates, syncs and renames a file, first at the candidate and then at the voter, although only
 * the {@link VoteStore} makes a vote durable. This one overwrites one sector, and syncs it at the
 * next {@link #tick}.
 *
 * <p>So the file is exact after a kill. After a power cut it may be old, as it may with Ratis, or
 * torn. A start then takes the vote from the {@link VoteStore}, and the term from the log.
 *
 * <p>Thread-safe; the lock is a leaf.
 */
public final class TermFile implements RaftStorageMetadataFile {
  private final FileSystem files;
  private final Path group;
  private final Path path;
  private final String self;
  private final LateSync sync;

  @GuardedBy("this")
  private RaftStorageMetadata stored;

  /**
   * @param group directory of the group, on a real disk: {@link FileSystem} cannot overwrite
   * @param self this node's peer id
   * @param stored what the file holds
   */
  public TermFile(FileSystem files, Path group, String self, RaftStorageMetadata stored) {
    this.files = files;
    this.group = group;
    this.path = RaftMeta.file(group);
    this.self = self;
    this.sync = new LateSync(path);
    this.stored = stored;
  }

  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (next.equals(stored)) {
      return;
    }
    Vote vote = new Vote(next.getTerm(), next.getVotedFor().toString());
    Runnable written = files.announce("write", path);
    try {
      if (vote.candidate().equals(self)) {
        requireFreeBlock();
      }
      if (overwrite(RaftMeta.encode(vote))) {
        sync.request();
      } else {
        RaftMeta.write(files, group, vote);
      }
    } finally {
      written.run();
    }
    stored = next;
  }

  /** Call it every 100 ms; never waits. */
  public void tick(Executor background) {
    sync.tick(background);
  }

  /** A candidate on a full disk must fail here: as the leader it could not begin its segment. */
  private void requireFreeBlock() throws IOException {
    Path draft = RaftMeta.draft(group);
    try (RandomAccessFile file = new RandomAccessFile(draft.toFile(), "rw")) {
      file.write(0);
    }
    Files.delete(draft);
  }

  /** Returns false if that would change the length, as of a file that Ratis has written. */
  private boolean overwrite(byte[] content) throws IOException {
    if (content.length != RaftMeta.SECTOR_BYTES || path.toFile().length() != content.length) {
      return false;
    }
    // No channel, which an interrupt would close.
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.write(content);
    }
    return true;
  }
}

package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which Ratis keeps who the members of a group are, {@code raft-meta.conf}: the log
 * entry that said so, without a checksum. When the disk is full, Ratis destroys it as it does
 * {@link RaftMeta}; and it never syncs the directory.
 *
 * <p>The entry is in the log until the log is purged. So before a snapshot that would purge it is
 * reported to Ratis, this class checks that the file is intact and durable, and writes it itself
 * when it is not; while that fails, the log stays ({@link #durable}). And before Ratis opens a log
 * at a start, a file that is damaged, missing or older than a flushed entry is written again from
 * the log ({@link #prepare}).
 *
 * <p>A second copy lies with the {@link LogEndMarker}: a leader does not send the members again to
 * a replica whose engine is past their entry.
 *
 * <p>Ratis does not start with a file that is damaged or {@linkplain #backdate backdated}. Such a
 * file is {@linkplain #hideFromRatis renamed}, and counts here until Ratis' own exists again.
 *
 * <p>Thread-safe.
 */
public final class StoredMembers {
  private static final Logger LOG = LoggerFactory.getLogger(StoredMembers.class);
  private static final String NAME = "raft-meta.conf";
  private static final String HIDDEN = NAME + ".hidden";

  /** Where Ratis keeps the members that a group was added with, until it applies others. */
  private static final String FIRST_MEMBERS = "raft-meta.bootstrap";

  /** By term first: members that came with a checkpoint may never have been committed. */
  static final Comparator<LogEntryProto> AGE =
      Comparator.comparingLong(LogEntryProto::getTerm).thenComparingLong(LogEntryProto::getIndex);

  private final FileSystem files;
  private final Path copy;

  /** The directory of the log; null before Ratis tells it, and nothing is applied before that. */
  private volatile @Nullable Path directory;

  /** What the file must hold, until it is seen there; null then. */
  private final AtomicReference<@Nullable LogEntryProto> wanted = new AtomicReference<>();

  /** Whether a thread checks or writes just now. */
  private final AtomicBoolean busy = new AtomicBoolean();

  /** Whether the last attempt failed, so that the next need not be logged. */
  private volatile boolean failed;

  /**
   * @param copy directory of the second copy
   */
  public StoredMembers(FileSystem files, Path copy) {
    this.copy = copy;
    this.files = files;
  }

  /** Ratis is about to open the log in a directory. */
  public void in(Path log) {
    directory = log;
  }

  /** Ratis has tried to write this configuration. */
  public void changed(long term, long index, RaftConfigurationProto configuration) {
    wanted.set(
        LogEntryProto.newBuilder()
            .setTerm(term)
            .setIndex(index)
            .setConfigurationEntry(configuration)
            .build());
  }

  /** Tries again what {@link #durable} has not done yet, if there is anything. */
  public void tick(Executor background) {
    if (wanted.get() != null) {
      background.execute(this::durable);
    }
  }

  /**
   * Whether the last configuration that Ratis was to write is durable in its file, if need be by
   * writing it now. False also while another thread checks.
   */
  public boolean durable() {
    LogEntryProto entry = wanted.get();
    Path log = directory;
    if (entry == null || log == null) {
      return true;
    }
    if (!busy.compareAndSet(false, true)) {
      return false;
    }
    try {
      LogEntryProto there = read(files, log);
      if (there == null || there.getIndex() < entry.getIndex()) {
        write(files, log, entry);
        LOG.warn("{} did not hold entry {}, and is written again", file(log), entry.getIndex());
      } else {
        files.syncDirectory(log);
      }
      update(copy, entry);
      delete(files, log.resolve(HIDDEN));
      failed = false;
      // Should Ratis have written meanwhile, it says so afterwards.
      return wanted.compareAndSet(entry, null);
    } catch (IOException failure) {
      if (!failed) {
        LOG.warn("{} cannot be written yet; the log is kept", file(log), failure);
      }
      failed = true;
      return false;
    } finally {
      busy.set(false);
    }
  }

  /**
   * Makes the file fit for Ratis, as far as the log tells.
   *
   * @param check of the log in the same directory
   * @throws LogDamagedException when the file is damaged and the log does not tell the members
   */
  public static void prepare(FileSystem files, Path directory, LogCheck check) throws IOException {
    LogEntryProto there = read(files, directory);
    LogEntryProto flushed = check.flushedMembers();
    if (flushed != null && (there == null || there.getIndex() < flushed.getIndex())) {
      write(files, directory, flushed);
      LOG.warn("{} is written again from entry {}", file(directory), flushed.getIndex());
    } else if (there == null && files.exists(current(files, directory))) {
      if (!check.tellsMembers()) {
        throw LogDamagedException.members(file(directory));
      }
      delete(files, directory.resolve(HIDDEN));
      delete(files, file(directory));
    }
  }

  /** Makes both copies the newer one of them, before Ratis reads its own. */
  public void reconcile(Path log) throws IOException {
    update(log, read(files, copy));
    update(copy, read(files, log));
  }

  /** Lost entries are given up. The members stay, as if given before the first entry. */
  public void backdate(Path log) throws IOException {
    LogEntryProto entry = read(files, log);
    if (entry != null) {
      LogEntryProto earlier = entry.toBuilder().setIndex(-1).build();
      write(files, copy, earlier);
      write(files, log, earlier);
    }
  }

  /**
   * Takes from Ratis what it would refuse to start with. That includes its record of the first
   * members, which a full disk may have destroyed: the node gives them again.
   */
  public void hideFromRatis(Path log) throws IOException {
    delete(files, log.resolve(FIRST_MEMBERS));
    LogEntryProto entry = read(files, log);
    if (files.exists(file(log)) && (entry == null || entry.getIndex() < 0)) {
      files.rename(file(log), log.resolve(HIDDEN));
      files.syncDirectory(log);
    }
  }

  /** Who votes according to the second copy; empty when there is none. */
  public Set<String> votersInCopy() throws IOException {
    LogEntryProto entry = read(files, copy);
    return entry == null ? Set.of() : voters(entry);
  }

  private void update(Path target, @Nullable LogEntryProto entry) throws IOException {
    LogEntryProto there = read(files, target);
    if (entry != null && (there == null || AGE.compare(there, entry) < 0)) {
      files.createDirectories(target);
      write(files, target, entry);
    }
  }

  private static Path file(Path directory) {
    return directory.resolve(NAME);
  }

  /** Ratis' file, or else the hidden one. */
  private static Path current(FileSystem files, Path directory) throws IOException {
    return files.exists(file(directory)) ? file(directory) : directory.resolve(HIDDEN);
  }

  private static void delete(FileSystem files, Path path) throws IOException {
    if (files.exists(path)) {
      files.delete(path);
      files.syncDirectory(path.resolveSibling(""));
    }
  }

  /** What the file holds; null when it is missing or damaged. */
  static @Nullable LogEntryProto read(FileSystem files, Path directory) throws IOException {
    Path path = current(files, directory);
    if (!files.exists(path)) {
      return null;
    }
    try (ReadableFile file = files.open(path)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, content, IoClass.RECOVERY);
      LogEntryProto entry = LogEntryProto.parser().parseFrom(content.flip());
      return entry.hasConfigurationEntry() ? entry : null;
    } catch (InvalidProtocolBufferException damaged) {
      LOG.warn("{} is damaged", path, damaged);
      return null;
    }
  }

  static void write(FileSystem files, Path directory, LogEntryProto entry) throws IOException {
    new AtomicFile(files, file(directory)).write(entry.toByteArray());
  }

  /** Who votes under a configuration, while it changes the old and the new ones. */
  static Set<String> voters(LogEntryProto entry) {
    Set<String> voters = new HashSet<>();
    RaftConfigurationProto members = entry.getConfigurationEntry();
    members.getPeersList().forEach(peer -> voters.add(peer.getId().toStringUtf8()));
    members.getOldPeersList().forEach(peer -> voters.add(peer.getId().toStringUtf8()));
    return Set.copyOf(voters);
  }
}

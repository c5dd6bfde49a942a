package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.FileSystem;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The directory of a group, before Ratis opens it. Not thread-safe. */
public final class LogDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(LogDirectory.class);
  private static final int COPY_BYTES = 256 << 10;

  /** Ratis passes over what has another name. */
  private static final Pattern GROUP =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final FileSystem files;
  private final Path group;
  private final Path log;

  public LogDirectory(FileSystem files, Path group) {
    this.files = files;
    this.group = group;
    this.log = group.resolve(RaftMeta.CURRENT);
  }

  /** The groups that have a directory in a parent, which need not exist. */
  public static List<UUID> groups(FileSystem files, Path parent) throws IOException {
    return files.exists(parent)
        ? files.list(parent).stream()
            .filter(GROUP.asMatchPredicate())
            .map(UUID::fromString)
            .toList()
        : List.of();
  }

  /** Syncs the directory of a log and the two above it, which Ratis creates and never syncs. */
  public static void syncNames(FileSystem files, Path log) throws IOException {
    Path directory = log;
    for (int level = 0; level < 3 && directory != null; level++) {
      files.syncDirectory(directory);
      directory = directory.getParent();
    }
  }

  /** Where the segments are. */
  public Path path() {
    return log;
  }

  /** Makes a blank directory that of an empty log. {@link VoteStore} puts the vote back. */
  public void format() throws IOException {
    RaftMeta.write(files, group, Vote.NONE);
  }

  /** Makes it the empty log of a group with one voter, whose shards have all entries up to one. */
  public void formatAlone(String peerId, String raftAddress, LogEnd flushed) throws IOException {
    RaftMeta.write(files, group, new Vote(flushed.term(), ""));
    RaftPeerProto self =
        RaftPeer.newBuilder().setId(peerId).setAddress(raftAddress).build().getRaftPeerProto();
    StoredMembers.write(
        files,
        log,
        LogEntryProto.newBuilder()
            .setTerm(flushed.term())
            .setIndex(flushed.index())
            .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(self))
            .build());
  }

  /** Whether Ratis would take the group for a new one. */
  public boolean isBlank() throws IOException {
    return !files.exists(log) || files.list(log).stream().allMatch(name -> name.endsWith(".tmp"));
  }

  /**
   * Ratis takes all that it reads for durable. After a kill that may be in the page cache only.
   * After a failed fsync those pages even count as clean, so the open segment is written again; in
   * place, which needs no free space.
   */
  public void makeDurable() throws IOException {
    Path open = Segment.open(files, log);
    if (open == null) {
      return;
    }
    try (RandomAccessFile file = new RandomAccessFile(open.toFile(), "rw")) {
      byte[] buffer = new byte[COPY_BYTES];
      for (int count = read(file, buffer); count > 0; count = read(file, buffer)) {
        file.seek(file.getFilePointer() - count);
        file.write(buffer, 0, count);
      }
      file.getFD().sync();
    }
  }

  private int read(RandomAccessFile file, byte[] buffer) {
    try {
      return file.read(buffer);
    } catch (IOException damage) {
      // LogCheck finds it too, and cuts the log there.
      LOG.warn("cannot read the open segment in {}", log, damage);
      return -1;
    }
  }
}

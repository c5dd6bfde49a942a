package io.silkkv.raftsm.host;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers on disk that a replica lost entries that it may have acknowledged: it neither votes nor
 * campaigns until it has caught up with a leader. Two replicas that acknowledged an entry and one
 * of them that forgot it could otherwise elect a leader without it.
 *
 * <pre>
 * vote-ban/log-damaged   the ban, with its reason as a line of text
 * vote-ban/accept-loss   made by a person: the next start goes on with what is left
 * </pre>
 *
 * <p>Has no state but the files. A ban begins before the group runs and ends while it does.
 */
public final class VoteBan {
  private static final Logger LOG = LoggerFactory.getLogger(VoteBan.class);

  private final long group;
  private final String peerId;
  private final FileSystem files;
  private final Path directory;
  private final Path file;
  private final Path acceptance;
  private final AcceptedLosses losses;

  public VoteBan(long group, String peerId, FileSystem files, Path groupDirectory) {
    this.group = group;
    this.peerId = peerId;
    this.files = files;
    this.directory = groupDirectory.resolve("vote-ban");
    this.file = directory.resolve("log-damaged");
    this.acceptance = directory.resolve("accept-loss");
    this.losses = new AcceptedLosses(files, Objects.requireNonNull(groupDirectory.getParent()));
  }

  public boolean isAlone(Set<String> voters) {
    return voters.equals(Set.of(peerId));
  }

  public boolean inForce() throws IOException {
    return files.exists(file);
  }

  public boolean lossAccepted() throws IOException {
    return files.exists(acceptance);
  }

  /**
   * Something is lost. The ban is durable when this returns, which must be before the traces of the
   * loss are removed.
   *
   * @param voters empty when they are not known
   * @throws LogDamagedException when there is no other replica to get it from
   */
  public void lost(String what, Set<String> voters) throws IOException {
    if (lossAccepted()) {
      LOG.error("group {}: {}. That is given up, as {} says", group, what, acceptance);
      return;
    }
    files.createDirectories(directory);
    if (isAlone(voters)) {
      throw LogDamagedException.entries(group, what, acceptance);
    }
    if (!inForce()) {
      write(what);
    }
    files.syncDirectory(directory);
    LOG.error(
        "group {}: {}. It will not vote until it has caught up with a leader. If the other"
            + " replicas can never elect one, create the empty file {} and start again",
        group,
        what,
        acceptance);
  }

  private void write(String why) throws IOException {
    try (WritableFile out = files.create(file, IoClass.LOG)) {
      out.write(ByteBuffer.wrap((why + "\n").getBytes(StandardCharsets.UTF_8)));
      out.sync();
    }
  }

  /** Ends the ban, and with it an acceptance: that was not meant for what may be lost some day. */
  public void lift() throws IOException {
    if (lossAccepted()) {
      losses.add();
    }
    for (Path mark : List.of(file, acceptance)) {
      if (files.exists(mark)) {
        files.delete(mark);
        files.syncDirectory(directory);
      }
    }
  }
}

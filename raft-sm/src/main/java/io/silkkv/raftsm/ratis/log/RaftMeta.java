package io.silkkv.raftsm.ratis.log;

import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.log.LogDamagedException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The file in which Ratis keeps the term and the vote of a replica, {@code raft-meta}: lines {@code
 * term=N} and {@code votedFor=peer}, without a checksum.
 *
 * <p>Ratis writes a new one beside it and renames it. When it cannot write, for want of space, it
 * renames what there is of it all the same, so that an empty file takes the place of the old one;
 * and it never syncs the directory, so that a power cut may bring an old one back. {@link
 * VoteStore} makes up for both. Once a group runs, {@link TermFile} writes it.
 */
final class RaftMeta {
  private static final String NAME = "raft-meta";
  private static final int MAX_BYTES = 4_096;

  /** Where Ratis keeps what belongs to a group, below the directory of the group. */
  static final String CURRENT = "current";

  /** What a disk writes as a whole. */
  static final int SECTOR_BYTES = 512;

  private RaftMeta() {}

  /** The file of a group. */
  static Path file(Path group) {
    return group.resolve(CURRENT).resolve(NAME);
  }

  /**
   * Reads the file of a group.
   *
   * @param group directory of the group
   * @return null when the group was never started, or not for long: Ratis formats it
   * @throws LogDamagedException when the file cannot be used
   */
  static @Nullable Vote read(FileSystem files, Path group) throws IOException {
    Path meta = file(group);
    if (new LogDirectory(files, group).isBlank()) {
      return null;
    }
    if (!files.exists(meta)) {
      throw LogDamagedException.vote(meta, "it is missing");
    }
    try {
      Properties found = load(files, meta);
      String candidate = found.getProperty("votedFor");
      long term = Long.parseLong(found.getProperty("term", ""));
      if (candidate != null && term >= 0) {
        return new Vote(term, candidate);
      }
    } catch (IllegalArgumentException damaged) {
      throw LogDamagedException.vote(meta, "it cannot be read: " + damaged.getMessage());
    }
    throw LogDamagedException.vote(meta, "it does not hold a term and a vote");
  }

  private static Properties load(FileSystem files, Path meta) throws IOException {
    try (ReadableFile file = files.open(meta)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MAX_BYTES, file.size()));
      file.read(0, bytes, IoClass.RECOVERY);
      Properties properties = new Properties();
      properties.load(new StringReader(StandardCharsets.UTF_8.decode(bytes.flip()).toString()));
      return properties;
    }
  }

  /**
   * Puts a complete file in the place of what is there; durable when this returns.
   *
   * @throws IOException when it cannot be written; what was there is still there
   */
  static void write(FileSystem files, Path group, Vote vote) throws IOException {
    files.createDirectories(group.resolve(CURRENT));
    new AtomicFile(files, file(group), draft(group)).write(encode(vote));
  }

  /** The name that Ratis uses for a new file, and clears away at a start. */
  static Path draft(Path group) {
    return group.resolve(CURRENT).resolve(NAME + ".tmp");
  }

  /** Empty lines fill it up to a sector, so that the next vote can overwrite it. */
  static byte[] encode(Vote vote) {
    StringBuilder text = new StringBuilder("term=").append(vote.term()).append("\nvotedFor=");
    for (char letter : vote.candidate().toCharArray()) {
      if (letter > ' ' && letter <= '~' && letter != '\\') {
        text.append(letter);
      } else {
        text.append("\\u").append(HexFormat.of().toHexDigits(letter));
      }
    }
    text.repeat('\n', Math.max(1, SECTOR_BYTES - text.length()));
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }
}

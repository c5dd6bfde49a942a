package io.silkkv.node.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * To which founding of its cluster a data directory belongs, and what its node has promised while
 * the founders chose. It is durable before the node opens its first Raft group.
 *
 * <pre>
 * silkkv-founding 1
 * promised NUMBER
 * accepted NUMBER
 * proposal UUID         absent until a ballot is accepted
 * id UUID               absent until the node has its founding id
 * started GROUP,GROUP   absent if there are none
 * </pre>
 *
 * @param promised the highest ballot that this founder has seen; 0 for none
 * @param accepted the ballot that has brought the proposal
 * @param started the groups that had started without it when the node learned its founding id
 */
public record FoundingFile(
    long promised, long accepted, @Nullable UUID proposal, @Nullable UUID id, Set<Long> started) {
  /** Of a directory without the file. */
  public static final FoundingFile NONE = new FoundingFile(0, 0, null, null, Set.of());

  private static final String NAME = "FOUNDING";
  private static final String MAGIC = "silkkv-founding";

  /**
   * @throws DataDirectoryException when it is damaged
   */
  public static FoundingFile read(DataDirectory directory) throws IOException {
    byte[] stored = directory.readFile(NAME);
    if (stored == null) {
      return NONE;
    }
    Map<String, String> fields = Fields.parse(new String(stored, UTF_8));
    try {
      if (!"1".equals(fields.get(MAGIC))) {
        throw new IllegalArgumentException("it does not begin with '" + MAGIC + " 1'");
      }
      return new FoundingFile(
          Long.parseLong(fields.getOrDefault("promised", "")),
          Long.parseLong(fields.getOrDefault("accepted", "")),
          uuid(fields.get("proposal")),
          uuid(fields.get("id")),
          Stream.ofNullable(fields.get("started"))
              .flatMap(groups -> Stream.of(groups.split(",", -1)))
              .map(Long::valueOf)
              .collect(Collectors.toUnmodifiableSet()));
    } catch (IllegalArgumentException e) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          directory.root().resolve(NAME)
              + " is damaged ("
              + e.getMessage()
              + "); remove it, and the node takes the founding id of the other nodes");
    }
  }

  private static @Nullable UUID uuid(@Nullable String text) {
    return text == null ? null : UUID.fromString(text);
  }

  /** Durably replaces the directory's file. */
  public void write(DataDirectory directory) throws IOException {
    String groups =
        new TreeSet<>(started).stream().map(String::valueOf).collect(Collectors.joining(","));
    String text =
        line(MAGIC, 1)
            + line("promised", promised)
            + line("accepted", accepted)
            + line("proposal", proposal)
            + line("id", id)
            + line("started", started.isEmpty() ? null : groups);
    directory.writeFile(NAME, text.getBytes(UTF_8));
  }

  private static String line(String name, @Nullable Object value) {
    return value == null ? "" : name + " " + value + "\n";
  }

  /** The same with a promise. */
  public FoundingFile promising(long ballot) {
    return new FoundingFile(ballot, accepted, proposal, id, started);
  }

  /** The same with an accepted proposal. */
  public FoundingFile accepting(long ballot, UUID proposed) {
    return new FoundingFile(ballot, ballot, proposed, id, started);
  }

  /** The same with the founding id. */
  public FoundingFile belongingTo(UUID foundingId, Set<Long> startedGroups) {
    return new FoundingFile(promised, accepted, proposal, foundingId, Set.copyOf(startedGroups));
  }
}

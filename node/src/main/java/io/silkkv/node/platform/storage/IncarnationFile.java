package io.silkkv.node.platform.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * To which incarnation of its cluster a data directory belongs, and what its node has said to the
 * other founders. It is durable before the node opens its first Raft group.
 *
 * <pre>
 * silkkv-founding 2
 * ticket UUID
 * proposals UUID,UUID
 * id UUID
 * started GROUP,GROUP
 * </pre>
 *
 * A line without a value is absent. Format 1 has ballots in the place of the ticket and the
 * proposals; they are ignored.
 *
 * @param ticket tells this directory from any other that the node has had, or will have
 * @param proposals the incarnation ids to which the node has agreed, oldest first
 * @param started the groups that had started without it when the node learned its incarnation id
 */
public record IncarnationFile(
    @Nullable UUID ticket, List<UUID> proposals, @Nullable UUID id, Set<Long> started) {
  /** Of a directory without the file. */
  public static final IncarnationFile NONE = new IncarnationFile(null, List.of(), null, Set.of());

  private static final String NAME = "FOUNDING";
  private static final String MAGIC = "silkkv-founding";

  /**
   * @throws DataDirectoryException when it is damaged
   */
  public static IncarnationFile read(DataDirectory directory) throws IOException {
    byte[] stored = directory.readFile(NAME);
    if (stored == null) {
      return NONE;
    }
    Map<String, String> fields = FieldLines.parse(new String(stored, UTF_8));
    try {
      if (!fields.getOrDefault(MAGIC, "").matches("[12]")) {
        throw new IllegalArgumentException("it does not begin with '" + MAGIC + " 2'");
      }
      return new IncarnationFile(
          uuid(fields.get("ticket")),
          items(fields.get("proposals")).map(UUID::fromString).toList(),
          uuid(fields.get("id")),
          items(fields.get("started")).map(Long::valueOf).collect(Collectors.toUnmodifiableSet()));
    } catch (IllegalArgumentException e) {
      throw new DataDirectoryException(
          DataDirectoryException.Kind.CORRUPT,
          directory.root().resolve(NAME)
              + " is damaged ("
              + e.getMessage()
              + "); remove it, and the node takes the incarnation id of the other nodes");
    }
  }

  private static @Nullable UUID uuid(@Nullable String text) {
    return text == null ? null : UUID.fromString(text);
  }

  private static Stream<String> items(@Nullable String text) {
    return text == null ? Stream.empty() : Stream.of(text.split(",", -1));
  }

  /** Durably replaces the directory's file. */
  public void write(DataDirectory directory) throws IOException {
    String text =
        line(MAGIC, 2)
            + line("ticket", ticket)
            + list("proposals", proposals)
            + line("id", id)
            + list("started", new TreeSet<>(started));
    directory.writeFile(NAME, text.getBytes(UTF_8));
  }

  private static String line(String name, @Nullable Object value) {
    return value == null ? "" : name + " " + value + "\n";
  }

  private static String list(String name, Collection<?> values) {
    String text = values.stream().map(String::valueOf).collect(Collectors.joining(","));
    return line(name, values.isEmpty() ? null : text);
  }

  /** A copy with a ticket. */
  public IncarnationFile holding(UUID newTicket) {
    return new IncarnationFile(newTicket, proposals, id, started);
  }

  /** A copy with this as its latest proposal. */
  public IncarnationFile proposing(UUID proposal) {
    Stream<UUID> others = proposals.stream().filter(each -> !each.equals(proposal));
    return new IncarnationFile(
        ticket, Stream.concat(others, Stream.of(proposal)).toList(), id, started);
  }

  /** A copy with the incarnation id. */
  public IncarnationFile belongingTo(UUID incarnationId, Set<Long> startedGroups) {
    return new IncarnationFile(ticket, proposals, incarnationId, Set.copyOf(startedGroups));
  }
}

package io.silkkv.testkit.internal.network;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One change of the rules of a {@link TcpProxy}. Commands of different kinds add up. As text, for a
 * {@link Relay}:
 *
 * <pre>
 * line  = [command *(";" command)]
 * command = kind " " from " " to " " amount
 * </pre>
 *
 * @param from a node, or {@link Network#CLIENTS}
 * @param to another; the same as {@code from} if the command is about a whole node
 */
public record LinkCommand(Kind kind, String from, String to, long amount) {
  /** What changes. For the last three, the amount 1 begins the fault and 0 ends it. */
  public enum Kind {
    /** Everything is late, by the amount in nanoseconds. */
    DELAY,
    /** Each connection carries the amount in bytes a second. */
    THROTTLE,
    /** Nothing arrives, and connections stay open. */
    CUT,
    /** The connections between both places end, whichever has opened them. */
    RESET,
    /** Ends a delay, a throttle and a cut, and delivers what they have held back. */
    HEAL,
    /** A node is cut off from all other nodes. */
    PARTITION,
    /** A node is cut off from everybody. */
    UNPLUG,
    /** A node's connections end, and so does each new one. */
    END
  }

  /** Begins or ends a fault of a whole node. */
  public static LinkCommand ofNode(Kind kind, String node, boolean begins) {
    return new LinkCommand(kind, node, node, begins ? 1 : 0);
  }

  /** Without the end of the line. */
  public static String toLine(List<LinkCommand> orders) {
    return orders.stream()
        .map(order -> order.kind + " " + order.from + " " + order.to + " " + order.amount)
        .collect(Collectors.joining(";"));
  }

  static List<LinkCommand> parseLine(String line) {
    return line.isEmpty()
        ? List.of()
        : Stream.of(line.split(";", -1)).map(LinkCommand::parse).toList();
  }

  private static LinkCommand parse(String text) {
    String[] words = text.split(" ", -1);
    if (words.length != 4) {
      throw new IllegalArgumentException("'" + text + "' is not KIND FROM TO AMOUNT");
    }
    return new LinkCommand(Kind.valueOf(words[0]), words[1], words[2], Long.parseLong(words[3]));
  }
}

package io.silkkv.testkit.cluster;

import io.silkkv.testkit.internal.network.LinkCommand;
import io.silkkv.testkit.internal.network.LinkCommand.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The links between two places of a {@link FaultyCluster}, in both directions. A fault holds for
 * all that is sent after its call, on open and new connections, until {@link #heal} or {@link
 * FaultyCluster#heal}. Faults of different kinds add up. Thread-safe.
 */
public final class Links {
  private static final Duration MAX_DELAY = Duration.ofDays(1);

  private final List<String> senders;
  private final List<String> receivers;
  private final boolean bothWays;
  private final Consumer<List<LinkCommand>> proxy;

  Links(
      List<String> senders,
      List<String> receivers,
      boolean bothWays,
      Consumer<List<LinkCommand>> proxy) {
    this.senders = senders;
    this.receivers = receivers;
    this.bothWays = bothWays;
    this.proxy = proxy;
  }

  /** Only the direction from the first place to the second, as to lose replies but not calls. */
  public Links oneWay() {
    return new Links(senders, receivers, false, proxy);
  }

  /**
   * Makes everything late by this time. In both directions, a round trip takes twice as much more.
   */
  public Links delay(Duration delay) {
    if (delay.isNegative() || delay.compareTo(MAX_DELAY) > 0) {
      throw new IllegalArgumentException("a delay must be 0 to one day but is " + delay);
    }
    return order(Kind.DELAY, delay.toNanos());
  }

  /** Lets each connection carry at most this much in each direction. */
  public Links throttle(long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException(
          "a link must carry 1 byte a second or more, not " + bytesPerSecond + "; or call cut()");
    }
    return order(Kind.THROTTLE, bytesPerSecond);
  }

  /** Lets nothing arrive. Connections stay open, as behind a firewall that drops packets. */
  public Links cut() {
    return order(Kind.CUT, 0);
  }

  /** Ends the open connections with a TCP reset to both sides. New ones can be made at once. */
  public Links reset() {
    return order(Kind.RESET, 0);
  }

  /** Ends their delay, throttle and cut. As with TCP, what was held back still arrives. */
  public Links heal() {
    return order(Kind.HEAL, 0);
  }

  private Links order(Kind kind, long amount) {
    List<LinkCommand> orders = new ArrayList<>();
    for (String from : senders) {
      for (String to : receivers) {
        if (!from.equals(to)) {
          orders.add(new LinkCommand(kind, from, to, amount));
          if (bothWays) {
            orders.add(new LinkCommand(kind, to, from, amount));
          }
        }
      }
    }
    proxy.accept(orders);
    return this;
  }
}

package io.silkkv.raftsm.ratis.net;

import io.silkkv.raftsm.member.IncarnationCheck;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * Who this node is on the Raft port, and with whom it talks: it applies the {@link
 * IncarnationCheck} to both directions. Thread-safe.
 *
 * @param self this node's peer id
 * @param promise its shortest election timeout
 * @param promised is told that of a peer in milliseconds, before any of its answers counts
 */
public record Identity(
    String self, IncarnationCheck check, Duration promise, LongConsumer promised) {
  public Greeting greeting() {
    return new Greeting(self, Objects.toString(check.own(), null), promise.toMillis());
  }

  /** For a caller's greeting, and again for each of its calls: this node may get an id later. */
  public void admitCaller(Greeting caller) throws Refusal {
    if (!check.admits(caller.incarnation())) {
      UUID own = check.own();
      String why =
          own == null
              ? ", which has no incarnation id yet"
              : " of incarnation " + own + ", and the caller names another or none";
      throw new Refusal(Refusal.Kind.STRANGER, Refusal.THIS_IS_PEER + self + why);
    }
  }

  /** For the greeting of whoever has answered at a peer's address. */
  public void admitCallee(String peerId, Greeting callee) throws Refusal {
    if (!callee.peerId().isEmpty() && !callee.peerId().equals(peerId)) {
      throw Refusal.wrongPeer(callee.peerId(), peerId);
    }
    if (!check.admits(callee.incarnation())) {
      throw foreign(Refusal.Kind.STRANGER, peerId);
    }
    if (callee.promiseMillis() > 0) {
      promised.accept(callee.promiseMillis());
    }
  }

  /** For each call to or from a peer, because it may be excluded at any time. */
  public void admitPeer(String peerId) throws Refusal {
    if (check.excludes(peerId)) {
      throw foreign(Refusal.Kind.PLAIN, peerId);
    }
  }

  private static Refusal foreign(Refusal.Kind kind, String peerId) {
    return new Refusal(
        kind,
        "peer " + peerId + " has another incarnation id than this node, or runs too old a release");
  }
}

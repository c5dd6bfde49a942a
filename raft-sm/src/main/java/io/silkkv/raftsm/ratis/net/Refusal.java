package io.silkkv.raftsm.ratis.net;

import com.google.common.base.Throwables;
import java.io.IOException;

/**
 * A peer's answer that it has not done what a call asks. Only its kind and its text travel, so a
 * peer cannot make this node instantiate a class.
 */
public final class Refusal extends IOException {
  /** How the refusal of a {@link Kind#STRANGER} begins, in every release. */
  public static final String THIS_IS_PEER = "this is peer ";

  private static final long serialVersionUID = 1;

  /** The ordinal travels in a frame, so new ones go to the end. */
  public enum Kind {
    /** A later call may pass. */
    PLAIN,
    /** The peer runs a release without the method. */
    UNKNOWN_METHOD,
    /** Another node than the wanted one. The connection ends, as the name may lead elsewhere. */
    STRANGER
  }

  private final Kind kind;

  public Refusal(String reason) {
    this(Kind.PLAIN, reason);
  }

  public Refusal(Kind kind, String reason) {
    super(reason);
    this.kind = kind;
  }

  /** The answer of a peer to a call that is meant for another. */
  public static Refusal wrongPeer(String self, String addressee) {
    return new Refusal(Kind.STRANGER, THIS_IS_PEER + self + ", not " + addressee);
  }

  /** What a caller is told of a failure. */
  public static Refusal of(Throwable failure) {
    Throwable cause = Throwables.getRootCause(failure);
    return cause instanceof Refusal refusal ? refusal : new Refusal(cause.toString());
  }

  public Kind kind() {
    return kind;
  }

  public String reason() {
    return String.valueOf(getMessage());
  }

  /** It is an answer, and no bug. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}

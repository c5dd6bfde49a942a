package io.silkkv.node.net.admission;

import java.util.Locale;

/** Why a call was not served. */
public enum Shed {
  /** Its deadline passed before it was served. */
  EXPIRED,
  /** Its stream or call was closed before it was served. */
  CLOSED,
  /** Its answer would have come too late. */
  WAITING,
  /** It is a background call, and the node was overloaded. */
  BACKGROUND,
  /** It is a write, and flushes or compactions were behind. */
  STALL,
  /** A limit on calls or memory was reached. */
  LIMIT;

  /** The name in metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

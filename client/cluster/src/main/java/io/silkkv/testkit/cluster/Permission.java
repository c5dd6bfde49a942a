package io.silkkv.testkit.cluster;

import java.util.Locale;

/** What a user may do with the keys of a prefix. */
public enum Permission {
  /** Get, scan and watch them, and use them in conditions. */
  READ,
  /** Put and delete them. */
  WRITE,
  /** Both. */
  READWRITE;

  /** As {@code silkkv role grant} takes it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}

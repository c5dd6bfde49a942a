package io.silkkv.ops.bench.load.data;

import java.util.Locale;

/** What an operation does. Statistics are kept for each kind. */
public enum OpKind {
  PUT,
  GET;

  public static final int COUNT = 2;

  /** From 0 to {@link #COUNT} - 1, for arrays. */
  public int index() {
    return this == PUT ? 0 : 1;
  }

  /** The name in reports. */
  public String jsonName() {
    return name().toLowerCase(Locale.ROOT);
  }
}

package io.silkkv.engine.volume;

import java.util.Locale;

/** How the volume of a new table is chosen. */
public enum TablePlacement {
  /** Where other levels overlap its keys least, weighed with load and space. */
  OVERLAP,
  /** One volume after the other; a baseline. */
  ROUND_ROBIN,
  /** By a hash of its name; a baseline. */
  HASH;

  /** As users write it. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}

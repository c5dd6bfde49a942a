package io.silkkv.ops.base;

import picocli.CommandLine;

/** Commands of a jar that not every installation has; found by {@link java.util.ServiceLoader}. */
public interface CommandSet {
  /** Adds them as subcommands of {@code silkkv}. */
  void addTo(CommandLine silkkv, Console console);
}

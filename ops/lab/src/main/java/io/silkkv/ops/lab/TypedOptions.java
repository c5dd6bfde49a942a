package io.silkkv.ops.lab;

import io.silkkv.ops.bench.frame.Flags;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The options of a command, of which some were typed. For one thread. */
final class TypedOptions {
  private final ParseResult parsed;
  private final Set<String> defaulted = new HashSet<>();

  TypedOptions(ParseResult parsed) {
    this.parsed = parsed;
  }

  boolean has(String option) {
    return parsed.hasMatchedOption(option);
  }

  /** Gives values to the options that were not typed. The first default of an option stays. */
  void setDefaults(Map<String, ?> values) {
    values.forEach(
        (option, value) -> {
          if (!has(option) && defaulted.add(option)) {
            parsed.commandSpec().findOption(option).setValue(value);
          }
        });
  }

  /**
   * @throws OpsException if one of the options was typed, with its name and then the reason
   */
  void refuse(String why, String... options) {
    for (String option : options) {
      if (has(option)) {
        throw Flags.bad(option + why);
      }
    }
  }

  /** Refuses the options of the mixin in a field of this name, except for some. */
  void refuseMixin(String why, String field, Set<String> except) {
    refuse(
        why,
        Objects.requireNonNull(parsed.commandSpec().mixins().get(field)).options().stream()
            .map(OptionSpec::longestName)
            .filter(option -> !except.contains(option))
            .toArray(String[]::new));
  }
}

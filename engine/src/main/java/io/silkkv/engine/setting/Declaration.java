package io.silkkv.engine.setting;

import java.util.Optional;

/**
 * All there is to say about one setting. Parsing, refusals and its row in the reference follow from
 * it. Immutable.
 *
 * @param <T> type of the value; sizes are in bytes, times in the unit that the key names
 */
public class Declaration<T> {
  /** The default of a setting whose reader derives the value, and the text that asks for that. */
  public static final String AUTO = "auto";

  /** Whom a setting is for. */
  public enum Audience {
    USERS,
    /** For experiments and benchmarks: neither in the manual nor suggested for a typo. */
    CONTRIBUTORS
  }

  private final String key;
  private final ValueType<T> type;
  private final String defaultText;
  private final Optional<T> defaultValue;
  private final String meaning;
  private final Audience audience;

  /**
   * @param defaultText as a user would write it, or {@link #AUTO}
   * @param meaning whole sentences, for the reference
   */
  protected Declaration(
      String key, ValueType<T> type, String defaultText, String meaning, Audience audience) {
    this.key = key;
    this.type = type;
    this.defaultText = defaultText;
    this.defaultValue =
        defaultText.equals(AUTO) ? Optional.empty() : Optional.of(type.parse(defaultText));
    this.meaning = meaning;
    this.audience = audience;
  }

  /** The name that users write. */
  public final String key() {
    return key;
  }

  public final ValueType<T> type() {
    return type;
  }

  public final String defaultText() {
    return defaultText;
  }

  /** Empty for {@link #AUTO}. */
  public final Optional<T> defaultValue() {
    return defaultValue;
  }

  public final String meaning() {
    return meaning;
  }

  public final Audience audience() {
    return audience;
  }

  /**
   * Checks what a user gave.
   *
   * @param raw a text, or a scalar, list or map of YAML
   * @return empty for {@link #AUTO}, if that is the default
   * @throws IllegalArgumentException naming the setting and what it takes
   */
  public final Optional<T> read(Object raw) {
    if (defaultValue.isEmpty() && raw.toString().strip().equals(AUTO)) {
      return Optional.empty();
    }
    try {
      return Optional.of(type.parse(raw));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          key + (raw.equals("") ? " must be given: " + meaning : ": " + e.getMessage()), e);
    }
  }

  @Override
  public final String toString() {
    return key;
  }
}

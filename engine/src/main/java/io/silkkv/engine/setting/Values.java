package io.silkkv.engine.setting;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Parsed values of the settings that were given. A lookup goes by the identity of the declaration,
 * so it is cheap enough for any path. Immutable.
 */
public final class Values {
  /** Nothing was given. */
  public static final Values NONE = new Values(Map.of());

  /** Each value has the type of its declaration. */
  private final Map<Declaration<?>, Object> given;

  private Values(Map<Declaration<?>, Object> given) {
    this.given = Collections.unmodifiableMap(given);
  }

  /** What was given, if anything. */
  @SuppressWarnings("unchecked") // See the field.
  public <T> Optional<T> find(Declaration<T> setting) {
    return Optional.ofNullable((T) given.get(setting));
  }

  /** What was given, or else the default, which must not be {@link Declaration#AUTO}. */
  @SuppressWarnings("unchecked") // See the field.
  public <T> T get(Declaration<T> setting) {
    T value = (T) given.get(setting);
    return value != null ? value : setting.defaultValue().orElseThrow();
  }

  /** These and one more, which is not checked. */
  public <T> Values with(Declaration<T> setting, T value) {
    return with(new Values(Map.of(setting, value)));
  }

  /** These and the later ones, which win. */
  public Values with(Values later) {
    Map<Declaration<?>, Object> all = new LinkedHashMap<>(given);
    all.putAll(later.given);
    return new Values(all);
  }

  /** These and one more, as {@link Declaration#read} takes it. */
  public Values read(Declaration<?> setting, Object raw) {
    Map<Declaration<?>, Object> all = new LinkedHashMap<>(given);
    all.compute(setting, (same, before) -> setting.read(raw).orElse(null));
    return new Values(all);
  }

  /** {@link #get} as text. */
  public <T> String text(Declaration<T> setting) {
    return setting.type().write(get(setting));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Values values && given.equals(values.given);
  }

  @Override
  public int hashCode() {
    return given.hashCode();
  }

  /** {@code name=value} for each, with commas between them. */
  @Override
  public String toString() {
    return given.keySet().stream()
        .map(setting -> setting + "=" + text(setting))
        .collect(Collectors.joining(","));
  }
}

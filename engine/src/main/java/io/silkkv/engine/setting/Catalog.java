package io.silkkv.engine.setting;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one part, by name. It refuses all other names with a remedy. A class fills its
 * catalog while it is initialized, and never changes it afterwards.
 */
public final class Catalog<D extends Declaration<?>> {
  private final String noun;
  private final Set<String> removed;
  private final Map<String, D> byKey = new LinkedHashMap<>();

  /**
   * @param noun what messages call one of them, such as "engine option"
   * @param removed names of settings that are gone because they had no effect
   */
  public Catalog(String noun, String... removed) {
    this.noun = noun;
    this.removed = Set.of(removed);
  }

  /** Adds a setting, and returns it. */
  public <S extends D> S add(S setting) {
    if (knows(setting.key())) {
      throw new IllegalStateException(noun + " " + setting + " is declared twice");
    }
    byKey.put(setting.key(), setting);
    return setting;
  }

  /** All settings, in the order of their declaration. */
  public List<D> all() {
    return List.copyOf(byKey.values());
  }

  /** Whether a setting has this name, or had it. */
  public boolean knows(String name) {
    return byKey.containsKey(name) || removed.contains(name);
  }

  /**
   * The setting of a name.
   *
   * @param source where the user wrote the name, such as a file; null if the caller tells that
   * @throws IllegalArgumentException when there is none; the message says what to do
   */
  public D find(String name, @Nullable String source) {
    D setting = byKey.get(name);
    if (setting != null) {
      return setting;
    }
    String named = noun + " '" + name + "'";
    if (removed.contains(name)) {
      String place = source == null ? "" : " from " + source;
      throw new IllegalArgumentException(
          named + " has no effect and was removed; delete it" + place);
    }
    String place = source == null ? "" : " in " + source;
    String nearest = nearest(name, Integer.MAX_VALUE).orElseThrow();
    throw new IllegalArgumentException(
        "unknown " + named + place + "; did you mean '" + nearest + "'?");
  }

  /**
   * Reads pairs {@code name=value}. A later one wins.
   *
   * @throws IllegalArgumentException naming every pair that is wrong
   */
  public Values read(List<String> pairs) {
    Values values = Values.NONE;
    List<String> violations = new ArrayList<>();
    for (String pair : pairs) {
      String[] parts = pair.split("=", 2);
      try {
        values =
            values.read(find(parts[0].strip(), null), parts.length < 2 ? "" : parts[1].strip());
      } catch (IllegalArgumentException e) {
        violations.add(e.getMessage());
      }
    }
    if (!violations.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", violations));
    }
    return values;
  }

  /** The name for users that is nearest to a typed one, if it is within so many edits. */
  public Optional<String> nearest(String typed, int edits) {
    return byKey.values().stream()
        .filter(setting -> setting.audience() == Declaration.Audience.USERS)
        .map(setting -> setting.key())
        .filter(name -> distance(typed, name) <= edits)
        // A name that was cut short is far from the whole one by its edits.
        .min(
            Comparator.comparing((String name) -> !name.contains(typed))
                .thenComparingInt(name -> distance(typed, name)));
  }

  /** Levenshtein distance, one row at a time. */
  private static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substitute = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitute, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[b.length()];
  }
}

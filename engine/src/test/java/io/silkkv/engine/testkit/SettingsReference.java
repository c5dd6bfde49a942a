package io.silkkv.engine.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.setting.Catalog;
import io.silkkv.engine.setting.Declaration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Generates the rows that document settings, and holds the pages to them. */
public final class SettingsReference {
  private SettingsReference() {}

  /**
   * Asserts that each setting has its row on the page of its audience, and that the page for users
   * names none for contributors. A failure shows the rows to copy.
   */
  public static void assertDocumented(Catalog<?> catalog, Path forUsers, Path forContributors)
      throws IOException {
    assertHasRows(forUsers, of(catalog, Declaration.Audience.USERS));
    List<Declaration<?>> hidden = of(catalog, Declaration.Audience.CONTRIBUTORS);
    assertHasRows(forContributors, hidden);
    String manual = Files.readString(forUsers);
    assertThat(hidden)
        .as("settings for contributors in %s", forUsers)
        .filteredOn(setting -> manual.contains("`" + setting.key() + "`"))
        .isEmpty();
  }

  private static List<Declaration<?>> of(Catalog<?> catalog, Declaration.Audience audience) {
    return List.<Declaration<?>>copyOf(catalog.all()).stream()
        .filter(setting -> setting.audience() == audience)
        .toList();
  }

  private static void assertHasRows(Path page, List<Declaration<?>> settings) throws IOException {
    List<String> lines = Files.readAllLines(page);
    List<String> missing =
        settings.stream().map(SettingsReference::row).filter(row -> !lines.contains(row)).toList();
    assertThat(missing)
        .withFailMessage("%s lacks these rows:%n%s", page, String.join("\n", missing))
        .isEmpty();
  }

  private static String row(Declaration<?> setting) {
    String usual = setting.defaultText().isEmpty() ? "" : "`" + setting.defaultText() + "`";
    List<String> cells =
        List.of("`" + setting + "`", setting.type().description(), usual, setting.meaning());
    return "| " + String.join(" | ", cells) + " |";
  }
}

package io.silkkv.ops.docs;

import io.silkkv.engine.setting.Catalog;
import io.silkkv.engine.setting.Declaration;
import io.silkkv.engine.setting.SilkSettings;
import io.silkkv.node.platform.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The reference of a node's settings: a table for each section of the configuration file. */
final class SettingTables {
  private SettingTables() {}

  static String markdown() {
    Map<String, List<List<String>>> sections = new TreeMap<>();
    for (Declaration<?> setting : forUsers(Setting.CATALOG)) {
      String section = setting.key().substring(0, setting.key().indexOf('.'));
      sections.computeIfAbsent(section, first -> new ArrayList<>()).add(row(setting));
    }
    Markdown page = new Markdown();
    sections.forEach((section, rows) -> {
      page.block("## " + section);
      page.table(List.of("Key", "Value", "Default", "Meaning"), rows);
    });
    page.block("## Options of io.policy");
    page.block(
        "The policy `silk` takes options, as in"
            + " `io.policy=silk:budget=200MB/s,replication-weight=0`.");
    page.table(
        List.of("Option", "Value", "Default", "Meaning"),
        forUsers(SilkSettings.CATALOG).stream().map(SettingTables::row).toList());
    return page.toString();
  }

  private static List<Declaration<?>> forUsers(Catalog<?> catalog) {
    return List.<Declaration<?>>copyOf(catalog.all()).stream()
        .filter(setting -> setting.audience() == Declaration.Audience.USERS)
        .toList();
  }

  private static List<String> row(Declaration<?> setting) {
    return List.of(
        Markdown.code(setting.key()),
        setting.type().description(),
        Markdown.code(setting.defaultText()),
        setting.meaning());
  }
}

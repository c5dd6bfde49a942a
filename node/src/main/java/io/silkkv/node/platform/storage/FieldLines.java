package io.silkkv.node.platform.storage;

import java.util.HashMap;
import java.util.Map;

/** The text of a node's small files: each line is a name, a space and a value. */
final class FieldLines {
  private FieldLines() {}

  /** Other lines are passed over. */
  static Map<String, String> parse(String text) {
    Map<String, String> fields = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      if (space > 0) {
        fields.put(line.substring(0, space), line.substring(space + 1));
      }
    }
    return fields;
  }
}

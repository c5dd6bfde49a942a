package io.silkkv.ops.deploy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** YAML files of the project as JSON. */
final class YamlFiles {
  private YamlFiles() {}

  /** All documents of a file. */
  static List<JsonObject> all(Path file) throws IOException {
    return parse(file.toString(), Files.readString(file));
  }

  /** All documents of a text; errors name its source. */
  static List<JsonObject> parse(String source, String text) {
    List<JsonObject> documents = new ArrayList<>();
    for (Object document :
        new Load(LoadSettings.builder().setLabel(source).build()).loadAllFromString(text)) {
      documents.add(new Gson().toJsonTree(document).getAsJsonObject());
    }
    return documents;
  }

  /** The only document of a file. */
  static JsonObject one(Path file) throws IOException {
    List<JsonObject> documents = all(file);
    if (documents.size() != 1) {
      throw new IOException(file + " has " + documents.size() + " documents");
    }
    return documents.get(0);
  }

  /** What stands at a path of names and indexes, e.g. {@code spec.ports.0}. */
  static JsonElement at(JsonElement root, String path) {
    JsonElement element = root;
    for (String step : path.split("\\.", -1)) {
      element =
          element.isJsonArray()
              ? element.getAsJsonArray().get(Integer.parseInt(step))
              : element.getAsJsonObject().get(step);
    }
    return element;
  }
}

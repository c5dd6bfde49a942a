package io.silkkv.ops.deploy;

import static io.silkkv.ops.deploy.YamlFiles.at;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What Helm or kustomize prints.
 *
 * @param objects by {@code Kind/name}, without the hash in a ConfigMap's name
 */
record Rendered(Map<String, JsonObject> objects) {
  /** The annotation in which the chart's pods have their node.yaml. */
  static final String CONFIG = "silkkv.io/config";

  /** Lists that Kubernetes merges by name. */
  private static final Set<String> UNORDERED = Set.of("env", "volumes", "volumeMounts");

  static Rendered of(String yaml) {
    // Only the chart can give a Job a hash.
    String text = yaml.replaceAll("silkkv-certs-\\w{10}\\b", "silkkv-certs");
    for (JsonObject object : YamlFiles.parse("rendered", yaml)) {
      if (key(object).startsWith("ConfigMap/")) {
        String name = at(object, "metadata.name").getAsString();
        text = text.replace(name, name.replaceFirst("-\\w{10}$", ""));
      }
    }
    Map<String, JsonObject> objects = new TreeMap<>();
    for (JsonObject object : YamlFiles.parse("rendered", text)) {
      assertThat(objects.put(key(object), object)).isNull();
    }
    return new Rendered(objects);
  }

  private static String key(JsonObject object) {
    return at(object, "kind").getAsString() + "/" + at(object, "metadata.name").getAsString();
  }

  JsonObject get(String key) {
    assertThat(objects).containsKey(key);
    return objects.get(key);
  }

  /** Every value by its path, so that a comparison names what differs. Includes node.yaml's. */
  Map<String, String> values() {
    Map<String, String> values = new TreeMap<>();
    objects.forEach((key, object) -> flatten(key, "", object, values));
    return values;
  }

  private static void flatten(String path, String name, JsonElement at, Map<String, String> into) {
    if (name.equals("node.yaml") || name.equals(CONFIG)) {
      flatten(path, "", YamlFiles.parse(path, at.getAsString()).get(0), into);
    } else if (at instanceof JsonObject object && !object.isEmpty()) {
      object.asMap().forEach((key, value) -> flatten(path + "." + key, key, value, into));
    } else if (at instanceof JsonArray array && !array.isEmpty()) {
      JsonArray items = array.deepCopy();
      if (UNORDERED.contains(name)) {
        items.asList().sort(Comparator.comparing(item -> at(item, "name").getAsString()));
      }
      for (int i = 0; i < items.size(); i++) {
        flatten(path + "." + i, "", items.get(i), into);
      }
    } else {
      into.put(path, at.toString());
    }
  }
}

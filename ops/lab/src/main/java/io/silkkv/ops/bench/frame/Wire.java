package io.silkkv.ops.bench.frame;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.silkkv.ops.bench.load.LoadProgress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lines between a {@link Worker} and its {@link WorkerLoop}. Both ends are of the same build,
 * so the records are the format.
 *
 * <pre>
 * input  := Call Call*                       the constructor, then methods
 * output := ((note | progress)* (result | failure))*   one {@link Reply} each
 * </pre>
 */
final class Wire {
  static final Gson GSON =
      new GsonBuilder()
          .serializeSpecialFloatingPointValues()
          .registerTypeHierarchyAdapter(
              Path.class,
              (JsonSerializer<Path>) (path, type, context) -> new JsonPrimitive(path.toString()))
          .registerTypeHierarchyAdapter(
              Path.class,
              (JsonDeserializer<Path>) (json, type, context) -> Path.of(json.getAsString()))
          .create();

  private Wire() {}

  /**
   * @param name of a class for the first call, then of its methods
   */
  record Call(String name, List<JsonElement> arguments) {}

  /**
   * What a worker says; the body is a string, a {@link LoadProgress}, any value or a {@link
   * Failure}.
   */
  record Reply(Kind kind, @Nullable JsonElement body) {}

  enum Kind {
    NOTE,
    PROGRESS,
    RESULT,
    FAILURE
  }

  record Failure(int exitCode, String message) {}
}

package io.silkkv.node.platform.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads a YAML file as a tree of bounded size and depth, also with its aliases written out. The
 * library limits only the number of aliases, and a few of them make a cycle or a billion values. So
 * its events are measured before any value is made.
 */
public final class YamlFile {
  private static final int BYTES_MAX = 3 << 20;
  private static final int DEPTH_MAX = 32;

  /** The library copies a long value once for each buffer that it takes. */
  private static final int BUFFER_CHARS = 64 << 10;

  /** The lists and maps around the present event, innermost first. */
  private final Deque<Extent> open = new ArrayDeque<>();

  private final Map<Anchor, Extent> anchors = new HashMap<>();

  /** Of all events so far: their characters, and one for each value. */
  private long size;

  /** What a value takes with all that is in it. */
  private static final class Extent {
    long size;
    int depth;
  }

  private YamlFile() {}

  /**
   * The maps, lists and scalars of a file in UTF-8, or in UTF-16 or UTF-32 with a byte order mark.
   *
   * @throws IllegalArgumentException if it is no YAML, or beyond a limit; the message does not name
   *     the file
   */
  public static @Nullable Object read(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException("it is larger than 3MiB; is it the right file?");
    }
    LoadSettings settings =
        LoadSettings.builder().setLabel(file.toString()).setBufferSize(BUFFER_CHARS).build();
    try {
      new Parse(settings)
          .parseInputStream(new ByteArrayInputStream(bytes))
          .forEach(new YamlFile()::measure);
      return new Load(settings).loadFromInputStream(new ByteArrayInputStream(bytes));
    } catch (YamlEngineException e) {
      throw new IllegalArgumentException(
          e instanceof ReaderException || e.getCause() instanceof CharacterCodingException
              ? "it is not plain UTF-8 text; save it as UTF-8"
              : "it is not valid YAML: " + e.getMessage(),
          e);
    }
  }

  private void measure(Event event) {
    if (event instanceof AliasEvent alias) {
      // The library reports an alias without an anchor.
      Extent named = anchors.getOrDefault(alias.getAlias(), new Extent());
      if (open.contains(named)) {
        throw refused(event, "*" + alias.getAlias() + " is inside its own anchor");
      }
      size += named.size;
      addToOuter(named, event);
    } else if (event instanceof ScalarEvent scalar) {
      addToOuter(begin(scalar, scalar.getValue().length()), event);
    } else if (event instanceof CollectionStartEvent start) {
      Extent collection = begin(start, 0);
      collection.depth = 1;
      checkDepth(collection, event);
      open.push(collection);
    } else if (event instanceof CollectionEndEvent) {
      addToOuter(open.pop(), event);
    }
    if (size > BYTES_MAX) {
      throw refused(event, "it is larger than 3MiB once its aliases are written out");
    }
  }

  private Extent begin(NodeEvent event, int characters) {
    Extent value = new Extent();
    value.size = 1L + characters;
    size += value.size;
    event.getAnchor().ifPresent(anchor -> anchors.put(anchor, value));
    return value;
  }

  private void addToOuter(Extent value, Event event) {
    checkDepth(value, event);
    Extent outer = open.peek();
    if (outer != null) {
      outer.size += value.size;
      outer.depth = Math.max(outer.depth, value.depth + 1);
    }
  }

  private void checkDepth(Extent value, Event event) {
    if (open.size() + value.depth > DEPTH_MAX) {
      throw refused(event, "it is nested more than " + DEPTH_MAX + " deep");
    }
  }

  private static IllegalArgumentException refused(Event event, String why) {
    int line = event.getStartMark().orElseThrow().getLine() + 1;
    return new IllegalArgumentException("line " + line + ": " + why);
  }
}

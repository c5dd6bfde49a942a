package io.silkkv.ops.chaos.txn;

import com.google.gson.stream.JsonWriter;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Writes a history as elle-cli reads it for the model {@code list-append}. Not thread-safe.
 *
 * <pre>
 * file  = [event]
 * event = {index, process, type: "invoke" | "ok" | "fail" | "info", f: "txn", value: [step]}
 * step  = ["append", list, element] | ["r", list, [element] | null]      null unless "ok"
 * </pre>
 *
 * A process has one call at a time, and none after an "info".
 */
final class ElleFile implements Lists.Recorder, Closeable {
  private final JsonWriter json;

  /** By the index of an open call. */
  private final Map<Long, Integer> busy = new HashMap<>();

  private final Queue<Integer> idle = new ArrayDeque<>();
  private int processes;

  /** Takes over the writer. */
  ElleFile(Writer out) throws IOException {
    this.json = new JsonWriter(out).beginArray();
  }

  @Override
  public void record(
      long index, long called, @Nullable WriteOutcome outcome, List<ListStep> steps) {
    try {
      json.beginObject();
      json.name("index").value(index);
      json.name("process").value(process(called, outcome));
      json.name("type").value(outcome == null ? "invoke" : type(outcome));
      json.name("f").value("txn");
      json.name("value").beginArray();
      for (ListStep step : steps) {
        write(step, outcome == WriteOutcome.COMMITTED);
      }
      json.endArray().endObject();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int process(long called, @Nullable WriteOutcome outcome) {
    int process =
        busy.computeIfAbsent(called, call -> idle.isEmpty() ? processes++ : idle.remove());
    if (outcome != null) {
      busy.remove(called);
      if (outcome != WriteOutcome.UNKNOWN) {
        idle.add(process);
      }
    }
    return process;
  }

  private static String type(WriteOutcome outcome) {
    return switch (outcome) {
      case COMMITTED -> "ok";
      case REFUSED -> "fail";
      case UNKNOWN -> "info";
    };
  }

  private void write(ListStep step, boolean known) throws IOException {
    json.beginArray().value(step instanceof ListStep.Append ? "append" : "r").value(step.list());
    if (step instanceof ListStep.Append append) {
      json.value(append.element());
    } else if (known && step instanceof ListStep.Read read) {
      json.beginArray();
      for (int element : read.elements()) {
        json.value(element);
      }
      json.endArray();
    } else {
      json.nullValue();
    }
    json.endArray();
  }

  @Override
  public void close() throws IOException {
    json.endArray().close();
  }
}

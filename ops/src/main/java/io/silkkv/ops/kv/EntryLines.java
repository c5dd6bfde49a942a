package io.silkkv.ops.kv;

import io.silkkv.client.KvEntry;
import io.silkkv.ops.base.ByteText;
import io.silkkv.ops.base.Console;
import io.silkkv.ops.load.TsvText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Prints keys and values, a line each, as {@code load} reads them. */
record EntryLines(Console console, Notation notation) {
  void print(OutputStream out, KvEntry entry, boolean withValue) throws IOException {
    print(out, entry, withValue, /* top= */ false);
  }

  /**
   * @param top whether it is the first of several in a scan
   */
  void print(OutputStream out, KvEntry entry, boolean withValue, boolean top) throws IOException {
    if (notation.json()) {
      notation.line().entry(entry, withValue).print(out);
    } else {
      printText(out, entry.key(), withValue ? entry.value() : null, top);
    }
  }

  void print(OutputStream out, byte[] key, byte[] value) throws IOException {
    if (notation.json()) {
      notation.line().bytes("key", key).bytes("value", value).print(out);
    } else {
      printText(out, key, value, /* top= */ false);
    }
  }

  private void printText(OutputStream out, byte[] key, byte @Nullable [] value, boolean top)
      throws IOException {
    if (console.terminals().out()) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      write(line, key, value);
      out.write(ByteText.printable(line.toByteArray()).getBytes(StandardCharsets.UTF_8));
    } else if (value == null) {
      write(out, key, null);
    } else {
      TsvText.writeRecord(out, shown(key), shown(value), top);
    }
  }

  private void write(OutputStream out, byte[] key, byte @Nullable [] value) throws IOException {
    TsvText.write(out, shown(key));
    if (value != null) {
      out.write('\t');
      TsvText.write(out, shown(value));
    }
    out.write('\n');
  }

  private byte[] shown(byte[] bytes) {
    return notation.hex()
        ? HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII)
        : bytes;
  }
}

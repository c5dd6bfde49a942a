package io.silkkv.ops.base;

import com.google.gson.JsonObject;
import io.silkkv.client.KvEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** One JSON object on one line, which is safe on a terminal. Not thread-safe. */
public final class JsonLine {
  /** JSON allows these unescaped, but terminals obey some. */
  private static final Pattern CONTROL = Pattern.compile("[\\x7f-\\x9f]");

  private final JsonObject object = new JsonObject();
  private final boolean hex;

  public JsonLine(boolean hex) {
    this.hex = hex;
  }

  /** As text if the bytes are UTF-8, else as the member {@code NAME_base64}, as load reads it. */
  public JsonLine bytes(String name, byte[] bytes) {
    if (hex) {
      return text(name, HexFormat.of().formatHex(bytes));
    }
    return ByteText.isUtf8(bytes)
        ? text(name, new String(bytes, StandardCharsets.UTF_8))
        : text(name + "_base64", Base64.getEncoder().encodeToString(bytes));
  }

  public JsonLine text(String name, String text) {
    object.addProperty(name, text);
    return this;
  }

  public JsonLine number(String name, long number) {
    object.addProperty(name, number);
    return this;
  }

  public JsonLine entry(KvEntry entry, boolean withValue) {
    bytes("key", entry.key());
    if (withValue) {
      bytes("value", entry.value());
    }
    entry.timeLeft().ifPresent(left -> number("ttl_millis", left.toMillis()));
    return number("version", entry.version());
  }

  public void print(OutputStream out) throws IOException {
    String line =
        CONTROL
            .matcher(object.toString())
            .replaceAll(found -> "\\\\u00" + Integer.toHexString(found.group().charAt(0)));
    out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
  }
}

package io.silkkv.ops.kv;

import io.silkkv.ops.base.DataArgument;
import io.silkkv.ops.base.JsonLine;
import picocli.CommandLine.Option;

/** How the commands of kv take and print keys and values. */
final class Notation {
  @Option(names = "--hex", description = "Keys and values are hex digits.")
  private boolean hex;

  @Option(
      names = "--json",
      description =
          "Print a JSON object per line. Bytes that are not UTF-8 come as key_base64 or value_base64.")
  private boolean json;

  boolean hex() {
    return hex;
  }

  boolean json() {
    return json;
  }

  byte[] bytes(DataArgument typed) {
    return typed.bytes(hex);
  }

  JsonLine line() {
    return new JsonLine(hex);
  }

  /** A line that begins with a key. */
  JsonLine line(DataArgument key) {
    return line().bytes("key", bytes(key));
  }
}

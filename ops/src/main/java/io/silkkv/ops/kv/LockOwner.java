package io.silkkv.ops.kv;

import io.silkkv.client.KvBatch;
import io.silkkv.client.KvLock;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How {@code silkkv lock} tells its command which lock it holds: {@code hex(key) ":" hex(value)}.
 */
final class LockOwner {
  static final String VARIABLE = "SILKKV_LOCK_OWNER";

  private static final HexFormat HEX = HexFormat.of();

  private LockOwner() {}

  static String of(KvLock lock) {
    return HEX.formatHex(lock.key()) + ":" + HEX.formatHex(lock.value());
  }

  /** Adds the condition that the lock of the surrounding {@code silkkv lock} is still held. */
  static void guard(KvBatch batch, Map<String, String> environment) {
    String[] parts = environment.getOrDefault(VARIABLE, "").split(":", -1);
    if (parts.length != 2
        || !Stream.of(parts)
            .allMatch(part -> part.matches("[0-9a-f]+") && part.length() % 2 == 0)) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "if-held works only in a command that 'silkkv lock' runs, which sets " + VARIABLE);
    }
    batch.ifValue(HEX.parseHex(parts[0]), HEX.parseHex(parts[1]));
  }
}

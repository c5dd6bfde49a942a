package io.silkkv.ops.engine;

import io.silkkv.engine.EngineDigest;
import io.silkkv.engine.api.EngineException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * What the files of a stopped replica hold.
 *
 * @param sequence of the last mutation that they reflect
 * @param index of the last log entry that they reflect, by the shard's own clock
 * @param entries live keys
 * @param sha256 over all keys, values and versions
 */
public record ReplicaDigest(long sequence, long index, long entries, String sha256) {
  /**
   * Reads an engine's directory; its files stay as they are.
   *
   * @throws OpsException when they are damaged
   */
  public static ReplicaDigest of(Path directory, LongSupplier nanoClock) throws IOException {
    Path whole = directory.toAbsolutePath().normalize();
    Path scratch = whole.resolveSibling(whole.getFileName() + ".digest");
    try {
      EngineDigest digest = EngineDigest.of(whole, scratch, nanoClock);
      return new ReplicaDigest(
          digest.flushed().sequence(), digest.flushed().index(), digest.entries(), digest.sha256());
    } catch (EngineException e) {
      throw new OpsException(ExitCode.NOT_FOUND, String.valueOf(e.getMessage()), e);
    }
  }
}

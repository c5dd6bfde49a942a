package io.silkkv.ops.recover;

import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.storage.DataDirectoryException;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;

/** Work on the data directories of stopped nodes. */
@FunctionalInterface
interface OfflineWork {
  void run() throws IOException;

  /** Runs it, and gives each failure its exit code. */
  static int exitCode(OfflineWork work) {
    try {
      work.run();
      return ExitCode.OK;
    } catch (DataDirectoryException e) {
      boolean locked = e.kind() == DataDirectoryException.Kind.LOCKED;
      throw new OpsException(
          locked ? ExitCode.IN_USE : ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new OpsException(ExitCode.BAD_INPUT, String.valueOf(e.getMessage()), e);
    } catch (AccessDeniedException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          "no permission for " + e.getFile() + "; run this as the node's user",
          e);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.FAULT,
          e.getMessage() + "; check the disk and its free space, then run the same command again",
          e);
    }
  }
}

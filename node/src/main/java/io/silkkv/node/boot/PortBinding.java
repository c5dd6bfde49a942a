package io.silkkv.node.boot;

import io.silkkv.node.platform.config.NodeAddress;
import java.io.IOException;
import java.net.BindException;
import org.jspecify.annotations.Nullable;

/** Binds a port, with an error that names the setting to change. */
public final class PortBinding {
  private PortBinding() {}

  /** Starts a part. */
  @FunctionalInterface
  public interface Start<T> {
    T start() throws IOException;
  }

  /**
   * @param setting which address of {@code cluster.nodes}
   * @throws StartException when the address cannot be bound
   */
  public static <T> T on(String setting, NodeAddress address, Start<T> start) throws IOException {
    try {
      return start.start();
    } catch (IOException e) {
      if (!isBindFailure(e)) {
        if (!address.resolves()) {
          throw HostNameWait.unknown(address);
        }
        throw e;
      }
      throw new StartException(
          StartException.IN_USE,
          setting
              + " "
              + address
              + " cannot be used: it is in use by another process, or not an address of this"
              + " machine; stop that process, or change "
              + setting
              + " in cluster.nodes",
          e);
    }
  }

  private static boolean isBindFailure(Throwable failure) {
    for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BindException
          || String.valueOf(cause.getClass().getSimpleName()).contains("NativeIoException")) {
        return true;
      }
    }
    return false;
  }
}

package io.silkkv.raftsm.ratis.net;

import java.util.concurrent.CompletableFuture;

/** The socket under a {@link Connection}, once the peer has been admitted. Used on its loop. */
public interface Wire {
  /** Completes the answer, at the latest when the wire ends. */
  void send(Method method, Payload request, CompletableFuture<byte[]> answer);

  /** Whether further requests would only pile up in this process. */
  boolean isFull();

  void close();
}

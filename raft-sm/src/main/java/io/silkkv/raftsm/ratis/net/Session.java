package io.silkkv.raftsm.ratis.net;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Answers the calls of one connection. They come one at a time, on an event loop. */
public interface Session {
  /**
   * Never blocks. A failure, thrown or in the result, refuses the call.
   *
   * @param request valid only until this returns
   */
  CompletableFuture<Payload> answer(Method method, ByteBuffer request) throws IOException;

  /** The connection has ended, so calls that still wait need no answer. */
  default void close() {}
}

package io.silkkv.client;

import com.google.protobuf.ByteString;
import io.silkkv.router.SuppressForbidden;
import io.silkkv.router.UuidBytes;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A client's environment: time, randomness, threads and sockets. The simulation replaces them, and
 * runs the rest of the client unchanged.
 *
 * @param nanoTime a clock that never runs backwards, in nanoseconds
 * @param random for jitter; once the client has started, only its I/O thread uses it
 * @param sessionIds fresh session ids of 16 bytes that no other client has
 * @param loops starts an I/O thread, with its timers and channels
 * @param callbackThreads run the application's code
 */
record ClientRuntime(
    LongSupplier nanoTime,
    RandomGenerator random,
    Supplier<ByteString> sessionIds,
    Supplier<ClientLoop> loops,
    Callbacks.Threads callbackThreads) {
  @SuppressForbidden(reason = "the one place where the client reads the real clock")
  static ClientRuntime system() {
    return system(System::nanoTime, new SplittableRandom());
  }

  /** Real threads and sockets, with this clock and this jitter. */
  static ClientRuntime system(LongSupplier nanoTime, RandomGenerator random) {
    return new ClientRuntime(
        nanoTime,
        random,
        () -> UuidBytes.of(UUID.randomUUID()),
        NettyLoop::new,
        new CallbackPool());
  }

  /** For a further I/O thread, which needs a generator of its own. */
  ClientRuntime withRandom(RandomGenerator own) {
    return new ClientRuntime(nanoTime, own, sessionIds, loops, callbackThreads);
  }
}

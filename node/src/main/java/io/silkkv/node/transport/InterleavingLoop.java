package io.silkkv.node.transport;

import io.grpc.netty.shaded.io.netty.channel.IoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;

/**
 * An event loop that can run its tasks between the reads of two sockets. Netty reads all ready
 * sockets first, and replies are tasks. So a loop that needs seconds for its sockets would be
 * silent for as long, and its clients would take the node for dead.
 */
public final class InterleavingLoop extends SingleThreadIoEventLoop {
  /** A reply takes two tasks: one packs it, and queues the one that writes it. */
  private static final int GENERATIONS = 2;

  InterleavingLoop(IoEventLoopGroup group, Executor thread, IoHandlerFactory polling) {
    super(group, thread, polling);
  }

  /** Only on the loop, after a read. Timers still wait, so they show the length of the turn. */
  public void runWaitingTasks() {
    for (int generation = 0; generation < GENERATIONS; generation++) {
      for (int left = pendingTasks(); left > 0; left--) {
        Runnable task = pollTask();
        if (task == null) {
          return;
        }
        safeExecute(task);
      }
    }
  }
}

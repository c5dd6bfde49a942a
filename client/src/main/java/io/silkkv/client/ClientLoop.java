package io.silkkv.client;

import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.silkkv.router.HostPort;
import io.silkkv.router.names.ClusterPin;
import java.util.concurrent.Executor;

/**
 * The event loop of one of the client's {@link IoThreads}. It reads and writes the sockets, packs
 * calls, routes, and retries. It runs no code of the application. The state of its calls is
 * confined to it, so there are no locks, and a call crosses threads once in each direction. While
 * the thread is busy with replies, new calls queue up and then travel in one message.
 */
interface ClientLoop extends Executor {
  /** Runs a task soon; also from the thread itself, then after the present task. */
  @Override
  void execute(Runnable task);

  /** Like {@link #execute}, but a sleeping thread sleeps on until it has other work. */
  void executeWhenAwake(Runnable task);

  /** Makes the thread run the tasks of {@link #executeWhenAwake}. */
  void wake();

  /** Runs a task now, or from the thread itself after its present task. */
  void whenIdle(Runnable task);

  void schedule(Runnable task, long delayNanos);

  /**
   * A channel to one node of a cluster. Its callbacks run on this loop. It connects when it is
   * first used, and fails calls at once while the node is unreachable: the client retries them
   * elsewhere.
   */
  ManagedChannel channel(HostPort endpoint, ChannelCredentials credentials, ClusterPin cluster);

  /** Ends the channels, and then the thread, which rejects all further tasks. */
  void shutdown();

  /** Waits for the end of the thread, or for a time. */
  void awaitEnd(long nanos) throws InterruptedException;

  /** The time that its tasks have taken so far; 0 if they take none. For any thread. */
  default long busyNanos() {
    return 0;
  }
}

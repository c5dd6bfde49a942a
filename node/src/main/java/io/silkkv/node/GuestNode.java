package io.silkkv.node;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.silkkv.node.boot.StartException;
import io.silkkv.node.platform.config.Capacity;
import io.silkkv.node.platform.config.ConfigException;
import io.silkkv.node.platform.config.NodeConfig;
import io.silkkv.node.platform.config.NodeConfigLoader;
import io.silkkv.node.platform.fault.FaultHandler;
import io.silkkv.node.platform.fault.UncaughtErrors;
import io.silkkv.raftsm.runtime.Threads;
import io.silkkv.router.SuppressForbidden;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A node in the JVM of another program, which it never ends: after a fault only the node stops. The
 * test kit calls this class by reflection from another class loader, so its signatures show only
 * types of the JDK. Thread-safe.
 */
public final class GuestNode implements AutoCloseable {
  /** The smallest node, which leaves the JVM to its owner. */
  private static final Capacity CAPACITY = new Capacity(128L << 20, 192L << 20, 2, 4096);

  private static final long START_SECONDS = 120;
  private static final long POLL_MILLIS = 10;

  private final KvNode node;
  private final FaultHandler faults;
  private final UncaughtErrors uncaught;
  private final UncaughtErrors.Group threads;
  private final CountDownLatch failed = new CountDownLatch(1);

  /** Guarded by this. */
  private boolean closed;

  private GuestNode(NodeConfig config, LongSupplier nanoTime, CompletableFuture<String> fault) {
    CompletableFuture<Void> fatal = new CompletableFuture<>();
    faults = new FaultHandler(exitCode -> fatal.complete(null));
    uncaught = new UncaughtErrors(faults);
    threads = uncaught.group("silkkv-node");
    node = startIn(threads, config, nanoTime);
    var _ =
        fatal.thenRun(() -> {
          fault.complete(String.valueOf(faults.fault()));
          failed.countDown();
          // The thread that met the fault is one of those that closing waits for.
          Threads.thread("silkkv-stop", this::close).start();
        });
  }

  /** The node's threads inherit the group. The JVM's own handler stays with its owner. */
  private KvNode startIn(UncaughtErrors.Group group, NodeConfig config, LongSupplier nanoTime) {
    FutureTask<KvNode> start = new FutureTask<>(() -> KvNode.start(config, faults, nanoTime));
    Thread starter = Threads.thread(group, "silkkv-start", start);
    starter.start();
    try {
      starter.join();
    } catch (InterruptedException e) {
      starter.interrupt();
      Thread.currentThread().interrupt();
    }
    try {
      // A node that is left half started could not be closed.
      return Objects.requireNonNull(Uninterruptibles.getUninterruptibly(start));
    } catch (ExecutionException e) {
      group.detach();
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException(e);
    }
  }

  /**
   * Starts a node, and returns when its ports are open. At its first start it waits for the other
   * founders, until it is interrupted.
   *
   * @param overrides {@code key=value}
   * @param fault is completed with the reason if the node stops itself
   * @throws BindException when one of its addresses is in use
   * @throws IllegalArgumentException for bad settings
   * @throws IllegalStateException when it does not start for another reason
   */
  @SuppressForbidden(reason = "the border of the node: it has the JVM's clock")
  public static GuestNode launch(Path file, List<String> overrides, CompletableFuture<String> fault)
      throws BindException {
    try {
      NodeConfig config = NodeConfigLoader.load(file, Map.of(), overrides, CAPACITY);
      return new GuestNode(config, System::nanoTime, fault);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    } catch (StartException e) {
      if (e.exitCode() == StartException.IN_USE) {
        throw new BindException(e.getMessage());
      }
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Like {@link #launch}, but returns when the node is ready. */
  public static AutoCloseable start(
      Path file, List<String> overrides, CompletableFuture<String> fault)
      throws BindException, InterruptedException {
    GuestNode guest = launch(file, overrides, fault);
    guest.awaitReadyOrClose();
    return guest;
  }

  private void awaitReadyOrClose() throws InterruptedException {
    try {
      long polls = TimeUnit.SECONDS.toMillis(START_SECONDS) / POLL_MILLIS;
      while (!node.ready().isDone()) {
        if (failed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          throw new IllegalStateException("the node stopped while it started: " + faults.fault());
        }
        if (--polls == 0) {
          throw new IllegalStateException("the node is not ready after " + START_SECONDS + " s");
        }
      }
    } catch (InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns when the node has stopped, also if a fault began that. */
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      uncaught.expectStop();
      try {
        node.close();
      } finally {
        threads.detach();
      }
    }
  }
}

package io.silkkv.node.platform.fault;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.silkkv.raftsm.runtime.PeriodicTask;
import io.silkkv.raftsm.runtime.Threads;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class UncaughtErrorsTest {
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private final FaultHandler faults = new FaultHandler(exit::complete);
  private final UncaughtErrors uncaught = new UncaughtErrors(faults);
  private final ThreadGroup group = uncaught.group("node");

  @Test
  void aThreadThatNobodyReplacesEndsTheNode() throws InterruptedException {
    inGroup(() -> Threads.thread("appender", UncaughtErrorsTest::throwException).start());
    assertThat(exit.join()).isEqualTo(FaultHandler.EXIT_CODE);
    assertThat(faults.fault()).contains("thread appender failed", "a bug");
  }

  @Test
  void aPoolSurvivesAnExceptionButNotAnError() throws Exception {
    CompletableFuture<Thread> worker = new CompletableFuture<>();
    ExecutorService pool = Threads.pool(task -> Threads.thread(group, "pool", task), 1, 8);
    pool.execute(() -> {
      worker.complete(Thread.currentThread());
      throwException();
    });
    worker.get().join();
    assertThat(faults.fault()).isNull();

    pool.execute(UncaughtErrorsTest::throwError);
    assertThat(exit.join()).isEqualTo(FaultHandler.EXIT_CODE);
    pool.shutdown();
  }

  @Test
  void anErrorInAPeriodicTaskDoesNotVanishInItsFuture() throws InterruptedException {
    ScheduledExecutorService timer = Threads.timer("timer", 1);
    inGroup(() -> new PeriodicTask("work", UncaughtErrorsTest::throwError).repeat(timer, 0, 1));
    assertThat(exit.join()).isEqualTo(FaultHandler.EXIT_CODE);
    assertThat(faults.fault()).contains("thread timer failed", "native thread");
    timer.shutdown();
  }

  @Test
  void aTimerGoesOnAfterAnException() throws Exception {
    ScheduledExecutorService timer = Threads.timer("timer", 1);
    inGroup(() -> timer.execute(UncaughtErrorsTest::throwException));
    assertThat(timer.schedule(faults::fault, 0, TimeUnit.SECONDS).get()).isNull();
    timer.shutdown();
  }

  @Test
  void aStopIsSpoiledOnlyByAnError() throws InterruptedException {
    uncaught.expectStop();
    inGroup(UncaughtErrorsTest::throwException);
    assertThat(faults.fault()).isNull();
    inGroup(UncaughtErrorsTest::throwError);
    assertThat(faults.fault()).isNotNull();
  }

  @Test
  void aThreadThatALibraryCouldNotStartIsFoundInTheLog() {
    log("org.apache.ratis.server.impl.LeaderElection", "failed", new IOException(noThread()));
    log("io.netty.Allocator", "failed", new OutOfMemoryError("Cannot reserve direct memory"));
    assertThat(faults.fault()).as("of another node, or handled").isNull();

    log("org.apache.ratis.server.RaftServer", "failed", new CompletionException(noThread()));
    assertThat(faults.fault()).contains("could not start another");
  }

  @Test
  void anEventLoopThatHasEndedIsFoundInTheLog() {
    log("io.netty.Loop", "Unexpected exception from an event executor: ", new AssertionError());
    assertThat(faults.fault()).contains("event loop");
  }

  private void log(String logger, String message, Throwable failure) {
    new LoggedErrors(faults)
        .append(
            new LoggingEvent(
                "", new LoggerContext().getLogger(logger), Level.WARN, message, failure, null));
  }

  private void inGroup(Runnable task) throws InterruptedException {
    Thread thread = Threads.thread(group, "starter", task);
    thread.start();
    thread.join();
  }

  private static void throwException() {
    throw new IllegalStateException("a bug");
  }

  private static void throwError() {
    throw noThread();
  }

  private static Error noThread() {
    return new OutOfMemoryError("unable to create native thread: possibly out of memory");
  }
}

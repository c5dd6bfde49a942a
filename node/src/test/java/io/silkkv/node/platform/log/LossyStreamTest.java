package io.silkkv.node.platform.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LossyStreamTest {
  private static final int PLENTY = 1_000_000;

  private final AtomicLong now = new AtomicLong();
  private final Reader reader = new Reader();
  private final LossyStream stream =
      LossyStream.start("test-log", reader, lines -> "dropped " + lines + "\n", now::get);

  /** Takes one write for each permit. */
  private static final class Reader extends OutputStream {
    final Semaphore permits = new Semaphore(0);
    final ByteArrayOutputStream taken = new ByteArrayOutputStream();
    volatile boolean broken;

    @Override
    public void write(int oneByte) {
      throw new AssertionError("lines are written whole");
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      permits.acquireUninterruptibly();
      if (broken) {
        throw new IOException("No space left on device");
      }
      taken.write(bytes, offset, length);
    }

    List<String> lines() {
      return taken.toString(UTF_8).lines().toList();
    }
  }

  @Test
  void aReaderThatReadsGetsAllLinesBeforeAnExit() {
    reader.permits.release(PLENTY);
    List<String> lines = IntStream.range(0, 1000).mapToObj(i -> "line " + i).toList();
    lines.forEach(this::log);
    Thread.currentThread().interrupt();
    stream.finish();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(reader.lines()).isEqualTo(lines);
    assertThat(stream.dropped()).isZero();
  }

  @Test
  void aStuckReaderDelaysNobodyAndLearnsHowManyLinesItMissed() {
    block();
    int logged = flood();
    now.addAndGet(LossyStream.STUCK.toNanos());
    assertThat(stream.isStuck()).isTrue();
    long dropped = stream.dropped();
    assertThat(dropped).isGreaterThan(logged / 2);

    reader.permits.release(PLENTY);
    await().until(() -> !stream.isStuck());
    stream.finish();
    assertThat(reader.lines())
        .startsWith("first", "dropped " + dropped)
        .endsWith("last words")
        .hasSize((int) (2 + logged - dropped));
  }

  @Test
  void anExitDoesNotWaitForAStuckReader() {
    block();
    log("last words");
    now.addAndGet(LossyStream.STUCK.toNanos());
    stream.finish();
    assertThat(reader.lines()).isEmpty();
  }

  @Test
  void aSlowReaderGetsTheLastWordsAheadOfItsBacklog() {
    block();
    int logged = flood();
    CompletableFuture<Void> exit = CompletableFuture.runAsync(stream::finish);
    long before = stream.dropped();
    // One line in a tenth of the time after which it would count as stuck.
    while (stream.dropped() == before) {
      int taken = reader.lines().size();
      now.addAndGet(LossyStream.STUCK.toNanos() / 10);
      reader.permits.release();
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> reader.lines().size() > taken && reader.permits.hasQueuedThreads());
    }
    reader.permits.release(PLENTY);
    exit.join();
    assertThat(reader.lines()).endsWith("last words").hasSizeLessThan(logged / 10);
  }

  @Test
  void linesThatCannotBeWrittenAreCountedToo() {
    reader.broken = true;
    reader.permits.release(PLENTY);
    log("a\nb");
    log("c");
    stream.finish();
    reader.broken = false;
    log("d");
    stream.finish();
    assertThat(reader.lines()).containsExactly("dropped 3", "d");
  }

  private void block() {
    log("first");
    await().until(reader.permits::hasQueuedThreads);
  }

  /** Logs three times what the stream holds, and returns the number of lines. */
  private int flood() {
    String line = "x".repeat(200);
    int lines = 3 * LossyStream.CAPACITY / line.length();
    IntStream.range(0, lines).forEach(i -> log(line));
    log("last words");
    return lines + 1;
  }

  private void log(String line) {
    byte[] bytes = (line + "\n").getBytes(UTF_8);
    stream.write(bytes, 0, bytes.length);
  }
}

package io.silkkv.engine.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.api.EngineClosedException;
import io.silkkv.engine.testkit.HeldLocks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class EditQueueTest {
  private final EditQueue queue = new EditQueue("the engine of the test");
  private final List<List<PendingEdit>> written = Collections.synchronizedList(new ArrayList<>());

  @Test
  void editsThatComeDuringASyncShareTheNextOneInTheirOrder() throws Exception {
    CountDownLatch synced = new CountDownLatch(1);
    PendingEdit first = edit();
    Thread writer = start(() -> queue.run(first, batch -> writeAfter(synced, batch)));
    awaitWaiting(writer);
    PendingEdit second = edit();
    Thread waiting = start(() -> queue.run(second, written::add));
    awaitWaiting(waiting);
    PendingEdit third = edit();
    Thread later = start(() -> queue.run(third, written::add));
    awaitWaiting(later);

    assertThat(written).isEmpty();
    synced.countDown();
    writer.join();
    waiting.join();
    later.join();

    assertThat(written).containsExactly(List.of(first), List.of(second, third));
  }

  @Test
  void noLockIsHeldWhileEditsAreWritten() {
    List<String> held = new ArrayList<>();
    queue.run(edit(), batch -> held.addAll(HeldLocks.ofThisThread()));

    assertThat(held).isEmpty();
  }

  @Test
  void aFailureIsToldToTheThreadOfItsEditOnly() throws Exception {
    CountDownLatch synced = new CountDownLatch(1);
    Thread writer = start(() -> queue.run(edit(), batch -> writeAfter(synced, batch)));
    awaitWaiting(writer);
    PendingEdit bad = edit();
    AtomicReference<Throwable> told = new AtomicReference<>();
    Thread waiting =
        start(() -> {
          try {
            queue.run(bad, batch -> batch.get(0).fail(new IllegalArgumentException("bad")));
          } catch (IllegalArgumentException e) {
            told.set(e);
          }
        });
    awaitWaiting(waiting);
    Thread later = start(() -> queue.run(edit(), batch -> {}));
    awaitWaiting(later);
    synced.countDown();
    writer.join();
    waiting.join();
    later.join();

    assertThat(told.get()).hasMessage("bad");
  }

  @Test
  void aClosedQueueTakesNoEdit() {
    assertThat(queue.close()).isTrue();

    assertThat(queue.close()).isFalse();
    assertThatThrownBy(() -> queue.run(edit(), written::add))
        .isInstanceOf(EngineClosedException.class);
    assertThat(written).isEmpty();
  }

  @Test
  void closingWaitsForTheWriterAndRefusesWhoWaitsForATurn() throws Exception {
    CountDownLatch synced = new CountDownLatch(1);
    Thread writer = start(() -> queue.run(edit(), batch -> writeAfter(synced, batch)));
    awaitWaiting(writer);
    AtomicReference<Throwable> refused = new AtomicReference<>();
    Thread waiting =
        start(() -> {
          try {
            queue.run(edit(), written::add);
          } catch (EngineClosedException e) {
            refused.set(e);
          }
        });
    awaitWaiting(waiting);
    Thread closing = start(queue::close);
    awaitWaiting(closing);
    synced.countDown();
    writer.join();
    waiting.join();
    closing.join();

    assertThat(refused.get()).isInstanceOf(EngineClosedException.class);
    assertThat(written).hasSize(1);
  }

  private void writeAfter(CountDownLatch synced, List<PendingEdit> batch) {
    try {
      synced.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    written.add(batch);
  }

  private static Thread start(Runnable work) {
    Thread thread = new Thread(work);
    thread.start();
    return thread;
  }

  private static void awaitWaiting(Thread thread) {
    while (thread.getState() != Thread.State.WAITING) {
      assertThat(thread.isAlive()).isTrue();
      Thread.onSpinWait();
    }
  }

  private static PendingEdit edit() {
    return new PendingEdit(VersionEdit.replace(List.of(), List.of()), List.of(), version -> {});
  }
}

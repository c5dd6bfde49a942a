package com.example;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.client.KvClient;
import io.silkkv.client.KvLock;
import io.silkkv.spring.SilkKvLockRegistry;
import io.silkkv.testkit.SilkKvExtension;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In which order threads and instances get a lock. */
@Timeout(120)
class LockQueueTest {
  @RegisterExtension static final SilkKvExtension silkkv = new SilkKvExtension();

  private static final Duration DAY = Duration.ofDays(1);

  private final KvClient client = silkkv.client();
  private final SilkKvLockRegistry registry =
      new SilkKvLockRegistry(client, "locks/", Duration.ofSeconds(15));

  private record Waiter(Thread thread, FutureTask<Void> end) {}

  /** Returns once a new thread waits for the lock. */
  private static Waiter waiter(Lock lock, Runnable work) {
    FutureTask<Void> end =
        new FutureTask<>(
            () -> {
              lock.lockInterruptibly();
              work.run();
              lock.unlock();
              return null;
            });
    Thread thread = new Thread(end);
    thread.setDaemon(true);
    thread.start();
    until(() -> end.isDone() || thread.getState().name().endsWith("WAITING"));
    return new Waiter(thread, end);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
  }

  @Test
  void threadsAreServedInOrderAndThoseThatGiveUpLeave() throws Exception {
    Lock lock = registry.obtain("queue");
    List<Integer> served = new CopyOnWriteArrayList<>();
    List<Waiter> waiters = new ArrayList<>();
    lock.lock();
    for (int number : List.of(0, 1, 2, 3, 4, 5)) {
      waiters.add(waiter(registry.obtain("queue"), () -> served.add(number)));
    }
    waiters.get(2).thread.interrupt();
    assertThatThrownBy(waiters.get(2).end::get).hasCauseInstanceOf(InterruptedException.class);
    FutureTask<Boolean> timed = new FutureTask<>(() -> lock.tryLock(1, MILLISECONDS));
    new Thread(timed).start();
    assertThat(timed.get()).isFalse();
    assertThat(lock.tryLock()).as("the holder passes the queue").isTrue();
    lock.unlock();

    lock.unlock();
    lock.lock();

    assertThat(served).containsExactly(0, 1, 3, 4, 5);
    lock.unlock();
  }

  @Test
  void aHeadThatGivesUpLetsTheNextThreadAsk() throws Exception {
    KvLock elsewhere = client.lock("locks/head");
    Lock lock = registry.obtain("head");
    assertThat(lock.tryLock(1, MILLISECONDS)).isFalse();
    Waiter head = waiter(lock, () -> {});
    Waiter second = waiter(lock, () -> {});

    head.thread.interrupt();
    assertThatThrownBy(head.end::get).hasCauseInstanceOf(InterruptedException.class);
    elsewhere.close();

    second.end.get();
  }

  @Test
  void aLostLockDoesNotHoldUpTheQueue() throws Exception {
    Lock lock = registry.obtain("lost");
    lock.lock();
    Waiter next = waiter(lock, () -> {});

    client.delete("locks/lost");

    next.end.get();
    assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
  }

  @Test
  void anOvertakenInstanceReservesTheNextTurnAheadOfALaterOne() throws Exception {
    String later = "7fffffffffffffff later";
    client.put("locks/busy", "first", DAY);
    client.put("locks/busy\0next", later, DAY);
    Waiter overtaken = waiter(registry.obtain("busy"), () -> {});

    until(
        () -> {
          client.put(
              "locks/busy", "after " + client.get("locks/busy").orElseThrow().version(), DAY);
          return client
              .get("locks/busy\0next")
              .filter(next -> !next.valueText().equals(later))
              .isPresent();
        });
    client.delete("locks/busy");

    overtaken.end.get();
    until(() -> client.get("locks/busy\0next").isEmpty());
  }

  @Test
  void aReservedLockIsLeftFreeUntilTheReservationEnds() throws Exception {
    client.put("locks/reserved\0next", "0000000000000000 earlier", DAY);
    Lock lock = registry.obtain("reserved");
    assertThat(lock.tryLock()).isFalse();
    assertThat(lock.tryLock(100, MILLISECONDS)).isFalse();

    client.put("locks/reserved\0next", "0000000000000000 dead", Duration.ofMillis(1));

    waiter(lock, () -> {}).end.get();
  }

  @Test
  void theLongestKeyIsALockToo() {
    Lock lock = registry.obtain("x".repeat((16 << 10) - "locks/".length()));
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void aNameThatNobodyUsesTakesNoMemory() {
    WeakReference<String> name = useAName();
    until(
        () -> {
          System.gc();
          return name.get() == null;
        });
  }

  private WeakReference<String> useAName() {
    String name = "once".repeat(2);
    Lock lock = registry.obtain(name);
    lock.lock();
    assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
    lock.unlock();
    return new WeakReference<>(name);
  }
}

package io.silkkv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Cursor;
import io.silkkv.engine.api.ReadView;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.engine.scheduler.BackgroundJobs;
import io.silkkv.engine.setting.EngineOption;
import io.silkkv.engine.testkit.FaultInjectingFileSystem;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Call;
import io.silkkv.engine.testkit.FaultInjectingFileSystem.Operation;
import io.silkkv.engine.testkit.HeldLocks;
import io.silkkv.engine.testkit.MemFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * While a job is within a sync, a deletion, or any other call of the file system, everything that
 * clients do goes on, and no other job waits for a lock: none is held over any call.
 */
class EngineLockTest {
  private static final Set<Operation> SLOW =
      EnumSet.of(
          Operation.SYNC,
          Operation.SYNC_DIRECTORY,
          Operation.DELETE,
          Operation.LIST,
          Operation.RENAME,
          Operation.CREATE,
          Operation.WRITE);

  /** Of each round. */
  private static final int MAX_CALLS = 60;

  private final FaultInjectingFileSystem files = new FaultInjectingFileSystem(new MemFileSystem());

  /** To find held locks the JVM walks the heap, with the garbage of earlier tests. */
  @BeforeEach
  void collectGarbage() {
    System.gc();
  }

  @Test
  @Tag("soak")
  void clientsNeverWaitForACallOfTheFileSystemThatAJobMakes() throws Exception {
    EngineOptions options =
        EngineFixture.TINY.toBuilder().set(EngineOption.MANIFEST_ROLL_BYTES, 1 << 10).build();
    ExecutorService client = Executors.newSingleThreadExecutor();
    try (EngineFixture fixture = new EngineFixture(files, options, BackgroundJobs.manual(), 1)) {
      List<Call> held = new ArrayList<>();
      List<String> locked = new ArrayList<>();
      for (int round = 0; round < 8; round++) {
        for (int i = 0; i < 100; i++) {
          fixture.put("key" + (i * 7 + round) % 150, "x".repeat(100));
        }
        fixture.rotate("round " + round);
        AtomicInteger calls = new AtomicInteger();
        files.failWhen(call -> {
          HeldLocks.ofThisThread()
              .forEach(lock -> locked.add(call + " is made while " + lock + " is held"));
          // What the client writes is more work for the jobs: it has to end.
          if (SLOW.contains(call.operation()) && calls.incrementAndGet() < MAX_CALLS) {
            held.add(call);
            workAsClient(client, fixture, call);
          }
          return false;
        });
        fixture.jobs.runAll();
        files.heal();
      }
      assertThat(locked).isEmpty();
      assertThat(held.stream().map(Call::operation))
          .contains(Operation.SYNC, Operation.SYNC_DIRECTORY, Operation.DELETE, Operation.RENAME);
      assertThat(held.stream().map(call -> call.path().getFileName().toString()))
          .anyMatch(name -> name.startsWith("MANIFEST"))
          .anyMatch(name -> name.endsWith(".sst"));
      assertThat(fixture.told.failures).isEmpty();
    } finally {
      client.shutdownNow();
    }
  }

  @Test
  void locksThatAreHeldAreSeen() {
    ReentrantLock lock = new ReentrantLock();
    Object monitor = new Object();

    assertThat(HeldLocks.ofThisThread()).isEmpty();
    lock.lock();
    try {
      assertThat(HeldLocks.ofThisThread()).singleElement().asString().contains("ReentrantLock");
    } finally {
      lock.unlock();
    }
    synchronized (monitor) {
      assertThat(HeldLocks.ofThisThread()).singleElement().asString().contains("monitor");
    }
  }

  @Test
  void openingClosingAndACheckpointHoldNoLockOverACall() {
    List<String> locked = new ArrayList<>();
    files.failWhen(call -> {
      HeldLocks.ofThisThread()
          .forEach(lock -> locked.add(call + " is made while " + lock + " is held"));
      return false;
    });
    try (EngineFixture fixture = new EngineFixture(files, EngineFixture.TINY)) {
      for (int i = 0; i < 300; i++) {
        fixture.put("key" + i % 100, "x".repeat(100));
        if (i % 50 == 49) {
          fixture.rotate("at " + i);
        }
      }
      fixture.engine.checkpoint(Path.of("/checkpoint"));
      fixture.reopen();
      fixture.get("key7");
    }

    assertThat(locked).isEmpty();
  }

  /** All that a client or the log can ask for, from another thread than the one in the call. */
  private static void workAsClient(ExecutorService client, EngineFixture fixture, Call call) {
    var done =
        client.submit(() -> {
          fixture.put("client", String.valueOf(call.number()));
          assertThat(fixture.get("client")).isEqualTo(String.valueOf(call.number()));
          fixture.engine.getAll(List.of(Slice.utf8("key1"), Slice.utf8("key2")));
          fixture.engine.probe(Slice.utf8("key3"));
          try (ReadView view = fixture.engine.view();
              Cursor cursor = view.cursor(null, null)) {
            cursor.first();
            cursor.next();
          }
          if (fixture.engine.wantsRotation() || call.number() % 50 == 0) {
            fixture.rotate("by a client");
          }
          fixture.engine.acceptsWrites();
          fixture.engine.flushed();
          fixture.engine.attachment();
          fixture.engine.stats();
          fixture.resources.ticker().tick();
        });
    try {
      // Far longer than any of it takes: only a lock that is held can use it up.
      done.get();
    } catch (Exception e) {
      throw new AssertionError("a client waits while a job is within " + call, e);
    }
  }
}

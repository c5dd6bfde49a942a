package io.silkkv.raftsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.options.EngineOptions;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real Ratis, with the race of its applying thread forced. */
class MissedCommitTest {
  @TempDir Path directory;

  @Test
  void aWriteIsAnsweredAlthoughTheSignalOfItsCommitIsLost() throws Exception {
    try (ReplicaCluster cluster =
        new ReplicaCluster(
                List.of("n1"), directory, HostCluster.fast(), EngineOptions.DEFAULTS, List.of(1L))
            .startAll()) {
      cluster.put(1, "first", new byte[1]);
      ShardReplica leader = cluster.replica("n1", 1);
      Object state = read(read(read(leader.group(), "raft"), "division"), "state");
      Object updater = ((Supplier<?>) read(state, "stateMachineUpdater")).get();
      LossySignal signal = new LossySignal();
      field(updater, "awaitForSignal").set(updater, signal);
      signal.waiting.await();
      signal.loseNext.set(true);

      assertThat(leader.propose(Command.of(new WriteBatch().delete(Slice.utf8("first")))).get())
          .isEqualTo(new CommandResult.Applied(2));
      assertThat(signal.loseNext).isFalse();
    }
  }

  private static Object read(Object owner, String name) throws ReflectiveOperationException {
    return field(owner, name).get(owner);
  }

  private static Field field(Object owner, String name) throws NoSuchFieldException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  /** Has no timeout, so that only another signal ends the wait. */
  private static final class LossySignal extends AwaitForSignal {
    final CountDownLatch waiting = new CountDownLatch(1);
    final AtomicBoolean loseNext = new AtomicBoolean();
    private final Semaphore signals = new Semaphore(0);

    LossySignal() {
      super("test");
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
      waiting.countDown();
      signals.acquire();
      return true;
    }

    @Override
    public void signal() {
      if (!loseNext.getAndSet(false)) {
        signals.release();
      }
    }
  }
}

package io.silkkv.raftsm.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.EngineResources;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.ReplicaStore;
import io.silkkv.raftsm.shard.Stores;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SweepTest {
  private static final int KEYS = 1_500;

  private static void apply(ReplicaStore store, long now, List<Update> updates) {
    Command command = Command.updating(null, List.of(), updates).at(new TimeStamp(1, 0, now));
    assertThat(
            store.apply(
                new ShardEntry(0, 0, List.of(command)),
                Stores.step(1, store.applied().index() + 1)))
        .isNotNull();
  }

  @Test
  void deletesEachKeyOnceItIsDueAlthoughFewFitIntoMemory() {
    Random random = new Random(3);
    MemFileSystem files = new MemFileSystem();
    try (EngineResources resources =
            EngineResources.create(files, 8L << 20, 1L << 20, System::nanoTime, 3);
        ReplicaStore store = Stores.open(Stores.setup(files, Stores.lsm(resources)))) {
      Sweep sweep =
          new Sweep(
              store.engine(),
              new Sweep.Shared(
                  () -> 20L * DueKeys.ENTRY_BYTES, new ExpiryDebt(), () -> true, () -> 0));
      long[] expiresAt = new long[KEYS];
      for (int now = 0; now <= 600; now += 50) {
        for (int i = 0; now <= 200 && i < KEYS; i++) {
          if (now == 0 || random.nextInt(10) == 0) {
            long lifetime = 1L + random.nextInt(300);
            expiresAt[i] = now + lifetime;
            apply(
                store, now, List.of(new Update.PutFor(Slice.utf8("k" + i), Slice.EMPTY, lifetime)));
          }
        }
        if (now % 150 == 0) {
          store.flush().join();
        }
        store.sweepBy(sweep);
        while (sweep.hasWork(now)) {
          apply(store, now, sweep.step(now));
        }
        for (int i = 0; i < KEYS; i++) {
          assertThat(store.engine().stored(Slice.utf8("k" + i)) == null)
              .isEqualTo(expiresAt[i] < now);
        }
      }
      assertThat(sweep.isIdle()).isTrue();
    }
  }
}

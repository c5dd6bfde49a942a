package io.silkkv.ops.chaos.client;

import io.silkkv.client.AsyncKvClient;
import io.silkkv.client.KvLock;
import io.silkkv.client.KvTransaction;
import io.silkkv.client.LockOptions;
import io.silkkv.raftsm.sim.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A counter that all clients raise: by increments, in transactions, and under a lock. Each
 * acknowledged call must get a value of its own, and the lock must have one holder at a time.
 */
final class SharedCounter {
  private static final String COUNTER = "h+counter";
  private static final LockOptions LOCK = LockOptions.key("u+lock").ttl(Duration.ofSeconds(4));

  private final World world;
  private final Set<Long> returned = new HashSet<>();
  private long highest;

  /** The calls so far, without those that were refused. */
  private long mayHaveApplied;

  /** The last lock that its taker found held. */
  private @Nullable KvLock holder;

  SharedCounter(World world) {
    this.world = world;
  }

  void raise(Application application) {
    if (application.isCalm()) {
      return;
    }
    AsyncKvClient client = application.calls();
    switch (world.random().nextInt(6)) {
      case 0 ->
          application.expect(
              client.tryLock(
                  world.random().nextBoolean() ? LOCK : LOCK.watching(), world.between(0, 3_000)),
              taken -> taken.ifPresent(lock -> hold(application, lock)));
      case 1, 2 -> check(application, client.transact(SharedCounter::addOne));
      default -> {
        // The later two wait for the first, and then travel as one write.
        for (int i = 0; i < 3; i++) {
          check(application, client.increment(COUNTER, 1));
        }
      }
    }
  }

  private void hold(Application application, KvLock lock) {
    if (lock.isHeld()) {
      world.note(application.host.name() + " has the " + lock);
      if (holder != null && (holder.isHeld() || holder.token() >= lock.token())) {
        world.found("two holders: the " + lock + " follows the " + holder);
      }
      holder = lock;
    }
    world.after(
        world.between(1, 6_000),
        () -> application.host.run(() -> raiseAndRelease(application, lock)));
  }

  private void raiseAndRelease(Application application, KvLock lock) {
    boolean replaced = holder != null && holder.token() > lock.token();
    CompletableFuture<Long> raised =
        application
            .calls()
            .transact(transaction -> {
              transaction.ifHeld(lock);
              return addOne(transaction);
            });
    check(application, raised);
    application.expect(
        raised.handle((value, failure) -> failure == null),
        applied -> {
          if (applied && replaced) {
            world.found("a former holder wrote under the " + lock);
          }
          application.expect(lock.release(), released -> {});
        });
  }

  private static CompletableFuture<Long> addOne(KvTransaction transaction) {
    return transaction
        .getAsync(COUNTER)
        .thenApply(found -> {
          long next = found.map(entry -> Long.parseLong(entry.valueText())).orElse(0L) + 1;
          transaction.put(COUNTER, Long.toString(next));
          return next;
        });
  }

  private void check(Application application, CompletableFuture<Long> raised) {
    long before = highest;
    mayHaveApplied++;
    application.expect(
        raised,
        value -> {
          world.note("the counter is " + value);
          if (!returned.add(value) || value <= before || value > mayHaveApplied) {
            world.found(
                "not exactly once: the counter is "
                    + value
                    + " after "
                    + before
                    + ", with "
                    + mayHaveApplied
                    + " calls");
          }
          highest = Math.max(highest, value);
        },
        failure -> mayHaveApplied -= failure.maybeApplied() ? 0 : 1);
  }
}

package io.silkkv.ops.chaos.nemesis;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Lets nemeses strike until a time. Thread-safe. */
public final class Strikes {
  /** How often a pause checks whether it is still wanted. */
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Supervisor supervisor;
  private final LongSupplier nanoClock;
  private final Pace pace;
  private final BooleanSupplier isOver;
  private final Consumer<Strike> listener;

  /**
   * How strikes follow each other.
   *
   * @param shortestHold that a strike holds a fault that lasts
   * @param longestHold that a strike may hold its fault
   * @param quiet longest pause after a strike
   * @param most strikes after which it is enough, though there is time for more
   */
  public record Pace(Duration shortestHold, Duration longestHold, Duration quiet, int most) {
    /** Each fault lasts as long as its nemesis likes, up to a limit. */
    public static Pace upTo(Duration longestHold, Duration quiet) {
      return new Pace(Duration.ZERO, longestHold, quiet, Integer.MAX_VALUE);
    }

    /** This pace with a bound on the number of strikes. */
    public Pace atMost(int strikes) {
      return new Pace(shortestHold, longestHold, quiet, strikes);
    }
  }

  /**
   * @param isOver whether enough is known, so that no further strike is needed
   * @param listener told of each strike when it is over
   */
  public Strikes(
      Supervisor supervisor,
      LongSupplier nanoClock,
      Pace pace,
      BooleanSupplier isOver,
      Consumer<Strike> listener) {
    this.supervisor = supervisor;
    this.nanoClock = nanoClock;
    this.pace = pace;
    this.isOver = isOver;
    this.listener = listener;
  }

  /**
   * One strike after the other, at least one, until a time or until there were enough; the order is
   * drawn anew when all kinds had a turn.
   */
  public void untilEnd(List<Nemeses.Kind> kinds, Random random, long end)
      throws InterruptedException {
    Deque<Nemeses.Kind> next = new ArrayDeque<>();
    int struck = 0;
    do {
      if (next.isEmpty()) {
        List<Nemeses.Kind> order = new ArrayList<>(kinds);
        Collections.shuffle(order, random);
        next.addAll(order);
      }
      once(next.remove(), random);
      struck++;
      long left = end - nanoClock.getAsLong();
      if (left > 0) {
        rest(Math.min(left, random.nextLong(pace.quiet().toNanos() + 1)));
      }
    } while (end - nanoClock.getAsLong() > 0 && struck < pace.most() && !isOver.getAsBoolean());
  }

  private void rest(long nanos) throws InterruptedException {
    long end = nanoClock.getAsLong() + nanos;
    for (long left = nanos;
        left > 0 && !isOver.getAsBoolean();
        left = end - nanoClock.getAsLong()) {
      Scene.sleep(Math.min(left, LOOK_NANOS));
    }
  }

  /** All kinds at the same time, a thread for each. */
  public void together(List<Nemeses.Kind> kinds, Random random, long end)
      throws InterruptedException {
    List<Thread> threads = new ArrayList<>();
    for (Nemeses.Kind kind : kinds) {
      Random own = new Random(random.nextLong());
      Thread thread =
          new Thread(
              () -> {
                try {
                  untilEnd(List.of(kind), own, end);
                } catch (InterruptedException e) {
                  // The run was given up; the strike has taken its fault back.
                  Thread.currentThread().interrupt();
                }
              },
              "chaos-" + kind.name());
      thread.setDaemon(true);
      thread.start();
      threads.add(thread);
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      threads.forEach(Thread::interrupt);
      throw e;
    }
  }

  private void once(Nemeses.Kind kind, Random random) throws InterruptedException {
    Scene scene = new Scene(supervisor, random, nanoClock, pace);
    long from = nanoClock.getAsLong();
    try {
      kind.nemesis().strike(scene);
    } catch (IOException | RuntimeException e) {
      supervisor.finding(kind.name() + " failed: " + e + "\n" + scene.text());
      scene.note("failed: " + e);
    } finally {
      listener.accept(
          new Strike(kind.name(), from, nanoClock.getAsLong(), scene.text(), scene.completions()));
    }
  }
}

package io.silkkv.ops.chaos.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.client.KvClient;
import io.silkkv.client.KvEntry;
import io.silkkv.client.KvException;
import io.silkkv.client.KvScan;
import io.silkkv.client.ScanOptions;
import io.silkkv.ops.chaos.check.CounterCheck;
import io.silkkv.ops.chaos.check.Finding;
import io.silkkv.ops.chaos.check.Linearizability;
import io.silkkv.ops.chaos.check.SetCheck;
import io.silkkv.ops.chaos.check.Verdict;
import io.silkkv.ops.chaos.history.Counter;
import io.silkkv.ops.chaos.history.Element;
import io.silkkv.ops.chaos.history.RegisterOperation;
import io.silkkv.ops.chaos.history.ScanResult;
import io.silkkv.router.Plural;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Judges generations one after the other, on a thread of its own: waits until nobody uses the
 * generation, reads all its keys, and checks. Elements are removed some generations later,
 * registers and counters stay to the end of the run: what replicas hold is compared then.
 * Thread-safe.
 */
public final class GenerationChecker implements AutoCloseable {
  /** Configurations per register, about a second of work. */
  private static final long CONFIGURATIONS = 5_000_000;

  private static final int CONTEXT = 24;
  private static final Duration READ_DEADLINE = Duration.ofSeconds(10);

  /** For the scan of everything, when the faults have been over for a while. */
  private static final Duration LAST_DEADLINE = Duration.ofSeconds(60);

  /** How long the cluster may be away before a generation goes without its last reads. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final long POLL_MILLIS = 20;
  private static final int READER = -1;

  /** Generations whose elements stay: enough to show a replica that lost a moment's writes. */
  private static final int KEPT = 8;

  /** One after the other, the prefixes take longer than a generation lasts when calls are slow. */
  private static final int PREFIXES_AT_ONCE = 4;

  private record Over(Generation generation, long endedAt) {}

  private final KvClient client;
  private final LongSupplier nanoClock;
  private final BlockingQueue<Over> queue = new LinkedBlockingQueue<>();
  private final Thread thread = new Thread(this::run, "chaos-judge");
  private final ExecutorService prefixes =
      Executors.newFixedThreadPool(
          PREFIXES_AT_ONCE,
          new ThreadFactoryBuilder().setNameFormat("chaos-judge-scan").setDaemon(true).build());
  private final FinalState remembered = new FinalState();
  private final CountDownLatch done = new CountDownLatch(1);

  /** Oldest first; only for the judge's thread, and for {@link #finish} when that has ended. */
  private final Deque<Generation> kept = new ArrayDeque<>();

  @GuardedBy("this")
  private final List<Judged> judged = new ArrayList<>();

  private volatile boolean finishing;

  GenerationChecker(KvClient client, LongSupplier nanoClock) {
    this.client = client.withDeadline(READ_DEADLINE);
    this.nanoClock = nanoClock;
    thread.setDaemon(true);
    thread.start();
  }

  /** Generations that wait; the caller bounds them. */
  int waiting() {
    return queue.size();
  }

  void take(Generation generation, long endedAt) {
    queue.add(new Over(generation, endedAt));
  }

  /** Waits for the rest, then looks at everything that the cluster holds. */
  void finish() throws InterruptedException {
    finishing = true;
    done.await();
    long giveUp = nanoClock.getAsLong() + TIMEOUT.toNanos();
    for (Generation generation : kept) {
      add(scanAgain(generation, giveUp));
    }
    add(remembered.lastScan(client.withDeadline(LAST_DEADLINE), nanoClock));
  }

  /** Verdicts so far, in order. */
  public synchronized List<Judged> judged() {
    return List.copyOf(judged);
  }

  private synchronized void add(Judged verdict) {
    judged.add(verdict);
  }

  private void run() {
    try {
      while (true) {
        Over over = queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (over != null) {
          await(over.generation());
          add(judge(over));
        } else if (finishing) {
          return;
        }
      }
    } catch (InterruptedException e) {
      // The run was given up: nobody waits for a verdict.
      Thread.currentThread().interrupt();
    } finally {
      done.countDown();
    }
  }

  private void await(Generation generation) throws InterruptedException {
    while (generation.isUsed()) {
      pause();
    }
  }

  /** A pause that an interrupt ends. */
  private void pause() throws InterruptedException {
    // Nobody counts it down while the thread runs.
    boolean _ = done.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Judged judge(Over over) throws InterruptedException {
    Generation generation = over.generation();
    long giveUp = nanoClock.getAsLong() + TIMEOUT.toNanos();
    List<Finding> findings = new ArrayList<>(generation.findings());
    List<String> undecided = new ArrayList<>();
    long operations = 0;
    for (Register register : generation.registers()) {
      lastRead(register, giveUp, undecided);
      operations += register.answered();
      findings.addAll(linearizable(register, undecided));
      findings.addAll(register.findings());
    }
    long increments = 0;
    for (Counter counter : generation.counters()) {
      Counter.Steps steps = counter.steps();
      increments += steps.acknowledged();
      Long value = lastValue(counter, giveUp, undecided);
      if (value != null) {
        findings.addAll(CounterCheck.check(counter, value));
        remembered.counter(counter.key(), value, steps.open());
      }
    }
    SetCheck set = new SetCheck(generation.elements());
    List<ScanResult> scans = generation.scans();
    scans.forEach(result -> findings.addAll(set.check(result)));
    ScanResult last = lastScan(generation, giveUp, undecided);
    if (last != null) {
      findings.addAll(set.check(last));
    }
    kept.add(generation);
    if (kept.size() > KEPT) {
      clear(kept.remove(), giveUp);
    }
    return new Judged(
        generation.number(),
        generation.beganAt(),
        over.endedAt(),
        operations,
        increments,
        generation.elements().stream().filter(e -> e.addedAt() != Element.NEVER).count(),
        generation.acknowledged(),
        scans.size(),
        undecided,
        findings);
  }

  /** Whether the elements are still there after the faults that came after their generation. */
  private Judged scanAgain(Generation generation, long giveUp) throws InterruptedException {
    long from = nanoClock.getAsLong();
    List<String> undecided = new ArrayList<>();
    ScanResult result = lastScan(generation, giveUp, undecided);
    List<Finding> findings =
        result == null ? List.of() : new SetCheck(generation.elements()).check(result);
    return new Judged(
        generation.number(), from, nanoClock.getAsLong(), 0, 0, 0, 0, 1, undecided, findings);
  }

  private static List<Finding> linearizable(Register register, List<String> undecided) {
    List<RegisterOperation> history = register.history();
    Verdict verdict = Linearizability.check(history, CONFIGURATIONS);
    if (verdict instanceof Verdict.Undecided gaveUp) {
      undecided.add(register.key() + ": " + gaveUp.reason());
    }
    if (verdict instanceof Verdict.Violated violated) {
      List<String> details = new ArrayList<>(violated.lines());
      details.addAll(context(history, violated.at()));
      return List.of(
          new Finding(
              "linearizability",
              register.key()
                  + ": no order of its "
                  + Plural.of(history.size(), "operation")
                  + " explains them",
              details));
    }
    return List.of();
  }

  /** What was under way or had just ended. */
  private static List<String> context(List<RegisterOperation> history, RegisterOperation at) {
    List<RegisterOperation> before =
        history.stream()
            .filter(operation -> operation.called() <= at.ended())
            .sorted(Comparator.comparingLong(RegisterOperation::called))
            .toList();
    List<RegisterOperation> newest =
        before.subList(Math.max(0, before.size() - CONTEXT), before.size());
    long origin = newest.isEmpty() ? at.called() : newest.get(0).called();
    List<String> lines =
        new ArrayList<>(List.of("the " + Plural.of(newest.size(), "call") + " up to there:"));
    newest.forEach(operation -> lines.add("  " + operation.describe(origin)));
    return lines;
  }

  /** Calls until it succeeds; null when the time is over. */
  private <T> @Nullable T persist(long giveUp, Supplier<T> call) throws InterruptedException {
    while (true) {
      try {
        return call.get();
      } catch (KvException e) {
        if (e instanceof KvException.Interrupted || Thread.currentThread().isInterrupted()) {
          throw new InterruptedException();
        }
        if (nanoClock.getAsLong() - giveUp > 0) {
          return null;
        }
        pause();
      }
    }
  }

  private void lastRead(Register register, long giveUp, List<String> undecided)
      throws InterruptedException {
    RegisterOperation read =
        persist(
            giveUp,
            () -> {
              long called = nanoClock.getAsLong();
              int state = stateOf(register);
              return RegisterOperation.read(READER, called, nanoClock.getAsLong(), state);
            });
    if (read == null) {
      undecided.add(register.key() + ": could not be read after its generation");
    } else {
      register.add(read);
      remembered.register(register.key(), read.expected(), register.open());
    }
  }

  private int stateOf(Register register) {
    KvEntry entry = client.get(register.key().getBytes(UTF_8)).orElse(null);
    if (entry == null) {
      return RegisterOperation.ABSENT;
    }
    try {
      return ChaosWorker.state(register, entry);
    } catch (IllegalArgumentException garbled) {
      // Recorded with the register; no write has this number, so the history shows it too.
      return Integer.MAX_VALUE;
    }
  }

  private @Nullable Long lastValue(Counter counter, long giveUp, List<String> undecided)
      throws InterruptedException {
    Long value =
        persist(
            giveUp,
            () ->
                client
                    .get(counter.key().getBytes(UTF_8))
                    .map(entry -> ChaosValues.number(entry.value()))
                    .orElse(0L));
    if (value == null) {
      undecided.add(counter.key() + ": could not be read after its generation");
    }
    return value;
  }

  private @Nullable ScanResult lastScan(Generation generation, long giveUp, List<String> undecided)
      throws InterruptedException {
    long called = nanoClock.getAsLong();
    List<List<String>> found =
        inEachPrefix(
            giveUp,
            prefix -> {
              try (KvScan scan = client.scan(ScanOptions.prefix(generation.setPrefix(prefix)))) {
                return scan.stream().map(KvEntry::keyText).toList();
              }
            });
    if (found == null) {
      undecided.add("the set of generation " + generation.number() + " could not be scanned");
      return null;
    }
    return new ScanResult(
        called,
        nanoClock.getAsLong(),
        "0",
        "~",
        false,
        found.stream().flatMap(List::stream).toList());
  }

  /** One answer per prefix, in order; null when the time is over. */
  private <T> @Nullable List<T> inEachPrefix(long giveUp, Function<String, T> call)
      throws InterruptedException {
    List<Future<Optional<T>>> calls = new ArrayList<>();
    List<T> answers = new ArrayList<>();
    try {
      for (String prefix : Generation.PREFIXES) {
        calls.add(
            prefixes.submit(() -> Optional.ofNullable(persist(giveUp, () -> call.apply(prefix)))));
      }
      for (Future<Optional<T>> each : calls) {
        Optional<T> answer = each.get();
        if (answer.isEmpty()) {
          return null;
        }
        answers.add(answer.get());
      }
      return answers;
    } catch (ExecutionException | RejectedExecutionException e) {
      if (prefixes.isShutdown()) {
        throw new InterruptedException();
      }
      throw new IllegalStateException("a prefix could not be judged", e);
    } finally {
      calls.forEach(each -> each.cancel(true));
    }
  }

  /** Removes the elements, by range: what comes back later is found at the end. */
  private void clear(Generation generation, long giveUp) throws InterruptedException {
    List<Boolean> cleared =
        inEachPrefix(
            giveUp,
            prefix -> {
              client.deletePrefix(generation.setPrefix(prefix).getBytes(UTF_8));
              return true;
            });
    if (cleared != null) {
      remembered.cleared(
          generation.number(),
          generation.elements().stream()
              .filter(element -> element.addedAt() == Element.NEVER)
              .map(Element::key)
              .toList());
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    prefixes.shutdownNow();
  }
}

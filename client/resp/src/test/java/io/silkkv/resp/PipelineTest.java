package io.silkkv.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.engine.testkit.Seeded;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Pipelines and key queues, with rounds that end when the test says so. */
class PipelineTest {
  private record Round(List<Job> jobs, CompletableFuture<Void> done) {}

  @RegisterExtension final Seeded seeded = new Seeded();

  private final Deque<Runnable> loop = new ArrayDeque<>();
  private final List<Round> running = new ArrayList<>();
  private final List<Job> unanswered = new ArrayList<>();
  private long nanos;
  private final KeyQueues queues = new KeyQueues(this::start, loop::add, () -> nanos);

  private Pipeline connect() {
    return new Pipeline(queues, loop::add, () -> nanos);
  }

  private void send(Pipeline connection, Job.Kind kind, String... keys) {
    var job = new Job(connection, kind, List.of(keys), 100, draft -> Reply.OK);
    unanswered.add(job);
    var _ = connection.submit(job).thenRun(() -> unanswered.remove(job));
  }

  /** Checks that no job overtakes an earlier one of its connection. */
  @SuppressWarnings("ReferenceEquality")
  private CompletableFuture<Void> start(List<Job> jobs) {
    for (Job job : jobs) {
      assertThat(job.kind != Job.Kind.WATCH || jobs.size() == 1).isTrue();
      for (Job earlier : unanswered.subList(0, unanswered.indexOf(job))) {
        if (earlier.connection == job.connection) {
          assertThat(jobs.indexOf(earlier)).isBetween(0, jobs.indexOf(job));
        }
      }
    }
    var round = new Round(jobs, new CompletableFuture<>());
    running.add(round);
    return round.done();
  }

  /** Runs the event loop, and returns the number of jobs of each round in flight. */
  private List<Integer> rounds() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
    return running.stream().map(round -> round.jobs().size()).toList();
  }

  private void end(int index) {
    end(index, Reply.OK);
  }

  private void end(int index, Reply reply) {
    Round round = running.remove(index);
    round.jobs().forEach(job -> assertThat(job.reply.complete(reply)).isTrue());
    round.done().complete(null);
  }

  @Test
  void writesShareARoundWithTheReadsBetweenThem() {
    Pipeline connection = connect();
    String kinds = "rrwrwwrr";
    for (int i = 0; i < kinds.length(); i++) {
      send(connection, kinds.charAt(i) == 'r' ? Job.Kind.READ : Job.Kind.WRITE, "k" + i);
    }

    assertThat(rounds()).containsExactly(2);
    end(0);
    assertThat(rounds()).containsExactly(4);
    end(0);
    assertThat(rounds()).containsExactly(2);
  }

  @Test
  void readsWaitForThoseUnderWayAndThenShareARound() {
    Pipeline connection = connect();
    send(connection, Job.Kind.READ, "flag");
    assertThat(rounds()).containsExactly(1);
    assertThat(queues.isIdle()).isFalse();
    send(connection, Job.Kind.READ, "a");
    send(connection, Job.Kind.READ, "b");
    assertThat(rounds()).containsExactly(1);
    end(0);
    assertThat(rounds()).containsExactly(2);
  }

  @Test
  void connectionsShareARoundOnlyIfTheyShareKeys() {
    send(connect(), Job.Kind.WRITE, "a");
    send(connect(), Job.Kind.WRITE, "b");
    send(connect(), Job.Kind.WRITE, "a", "b");
    send(connect(), Job.Kind.WRITE, "c");
    assertThat(rounds()).containsExactly(3, 1);

    send(connect(), Job.Kind.WRITE, "a", "c");
    send(connect(), Job.Kind.READ, "a");
    assertThat(rounds()).containsExactly(3, 1, 1);
  }

  @Test
  void aRoundOfFewKeysPassesThoseOfMany() {
    String[] many =
        IntStream.range(0, JobBatch.MAX_KEYS).mapToObj(i -> "k" + i).toArray(String[]::new);
    int room = KeyQueues.MAX_CALLS / JobBatch.MAX_KEYS;
    IntStream.rangeClosed(0, room).forEach(i -> send(connect(), Job.Kind.READ, many));
    assertThat(rounds()).hasSize(room);

    send(connect(), Job.Kind.READ, "one");

    assertThat(rounds()).hasSize(room + 1);
    assertThat(running.get(room).jobs().get(0).keys).containsExactly("one");
  }

  @Test
  void onlyTheJobsThatWaitedTooLongAreRefused() {
    Pipeline connection = connect();
    IntStream.rangeClosed(0, JobBatch.MAX_KEYS)
        .forEach(i -> send(connection, Job.Kind.WRITE, "k" + i));
    Job late = unanswered.get(JobBatch.MAX_KEYS);
    assertThat(rounds()).containsExactly(JobBatch.MAX_KEYS);

    nanos += Rounds.MAX_WAIT_NANOS + 1;
    send(connection, Job.Kind.WRITE, "new");
    end(0, Reply.error("TRYAGAIN"));

    assertThat(rounds()).containsExactly(1);
    assertThat(late.reply).isCompletedWithValueMatching(Reply::isError);
  }

  @Test
  void aSlowPipelineThatMakesProgressIsNotRefused() {
    Pipeline connection = connect();
    IntStream.range(0, 4)
        .forEach(i -> send(connection, i % 2 == 0 ? Job.Kind.READ : Job.Kind.WATCH, "k"));
    for (int i = 0; i < 4; i++) {
      assertThat(rounds()).containsExactly(1);
      nanos += Rounds.MAX_WAIT_NANOS + 1;
      end(0, Reply.error("WRONGTYPE"));
    }
  }

  @Test
  void randomJobsKeepTheirOrderAndAllEnd() {
    var random = new SplittableRandom(seeded.seed());
    List<Job.Kind> kinds = List.of(Job.Kind.values());
    List<Pipeline> connections = Stream.generate(this::connect).limit(6).toList();
    for (int step = 0; step < 2000 || !rounds().isEmpty(); step++) {
      if (step < 2000 && random.nextBoolean()) {
        send(
            connections.get(random.nextInt(connections.size())),
            kinds.get(random.nextInt(kinds.size())),
            random.ints(random.nextInt(3), 0, 8).mapToObj(i -> "k" + i).toArray(String[]::new));
      } else if (!rounds().isEmpty()) {
        end(random.nextInt(running.size()));
      }
    }

    assertThat(unanswered).isEmpty();
    assertThat(queues.isIdle()).isTrue();
  }
}

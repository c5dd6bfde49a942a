package io.silkkv.engine.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Asks the kernel how real threads share processors. */
@EnabledOnOs(OS.LINUX)
final class ProcessorTurnsTest {
  /** Place of the nice value behind the thread's name. */
  private static final int NICE = 16;

  private static final Path THREAD = Path.of("/proc/thread-self");

  /**
   * @param nice the larger, the less of a busy processor
   * @param turn line with the length of its turns; empty where the kernel does not tell
   */
  private record Share(int nice, String turn) {
    static Share ofThisThread() throws Exception {
      String stat = Files.readString(THREAD.resolve("stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      Path more = THREAD.resolve("sched");
      List<String> sched = Files.exists(more) ? Files.readAllLines(more) : List.of();
      return new Share(
          Integer.parseInt(fields[NICE]),
          sched.stream().filter(line -> line.startsWith("se.slice")).findAny().orElse(""));
    }
  }

  @Test
  void internalWorkTakesLongerTurnsAndASmallerShareWhenNoWriterWaitsForIt() throws Exception {
    Share normal = Share.ofThisThread();
    Share flush = of(Lane.FLUSH);
    Share levelZero = of(Lane.L0);
    Share deep = of(Lane.DEEP);

    assertThat(flush.nice).isEqualTo(normal.nice);
    assertThat(levelZero.nice).isEqualTo(normal.nice);
    assertThat(deep.nice).isEqualTo(normal.nice + 5);
    if (!normal.turn.isEmpty()) {
      assertThat(List.of(flush.turn, levelZero.turn, deep.turn))
          .allMatch(turn -> turn.endsWith(" 100000000"));
    }
    assertThat(of(Lane.NOTICE)).isEqualTo(normal);
  }

  private static Share of(Lane lane) throws Exception {
    CompletableFuture<Share> share = new CompletableFuture<>();
    try (BackgroundJobs jobs = BackgroundJobs.forProcessors(2, new ProcessorTurns()::giveWay)) {
      jobs.slot(
              lane,
              () -> {
                try {
                  share.complete(Share.ofThisThread());
                } catch (Exception e) {
                  share.completeExceptionally(e);
                }
              })
          .request();
      return share.get();
    }
  }
}

package io.silkkv.ops.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.silkkv.raftsm.runtime.PeriodicTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TaskCheckTest {
  @Test
  void aTaskThatKeepsFailingIsAFindingAndFillsNoLog() {
    List<String> lines = logOf(run -> true, new IllegalStateException("of the test"));

    assertThat(lines).hasSizeLessThan(10);
    assertThat(TaskCheck.judge("n1", persistent(lines), true))
        .hasValueSatisfying(
            finding -> assertThat(finding.toString()).contains("n1", "purging", "of the test"));
  }

  @Test
  void aTaskThatSucceedsNowAndThenIsNone() {
    assertThat(persistent(logOf(run -> run % 16 != 0, new IllegalStateException("of the test"))))
        .isEmpty();
  }

  @Test
  void onlyABrokenDiskExcusesFailedWrites() {
    List<String> lines =
        persistent(logOf(run -> true, new UncheckedIOException(new IOException("no space"))));

    assertThat(TaskCheck.judge("n1", lines, true)).isEmpty();
    assertThat(TaskCheck.judge("n1", lines, false)).isPresent();
  }

  private static List<String> persistent(List<String> lines) {
    return lines.stream().filter(line -> line.contains(TaskCheck.KEEPS_FAILING)).toList();
  }

  private static List<String> logOf(IntPredicate fails, RuntimeException failure) {
    Logger logger = (Logger) LoggerFactory.getLogger(PeriodicTask.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
    try {
      AtomicInteger runs = new AtomicInteger();
      Runnable work =
          () -> {
            if (fails.test(runs.incrementAndGet())) {
              throw failure;
            }
          };
      PeriodicTask task = new PeriodicTask("purging", work);
      while (runs.get() < 1_000) {
        task.run();
      }
      return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    } finally {
      logger.setAdditive(true);
      logger.detachAppender(log);
    }
  }
}

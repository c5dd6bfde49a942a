package io.silkkv.node.boot.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
class QuietLogTest {
  @Test
  void theWarmUpLeavesNoLineEvenWhenItsTimersFireLate() {
    Logger log = (Logger) LoggerFactory.getLogger(QuietLogTest.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    log.setLevel(Level.INFO);
    AtomicLong now = new AtomicLong();

    QuietLog quiet = QuietLog.begin(now::get);
    log.info("ready");
    quiet.close();
    log.warn("{} timed out", "warm-up-1");
    log.warn("{} timed out", "n2");
    now.addAndGet(QuietLog.ECHO.toNanos());
    log.info("later");

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("n2 timed out", "later");
    assertThat(log.getLoggerContext().getTurboFilterList()).doesNotContain(quiet);
  }
}

package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.silkkv.engine.api.Quantities;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UnitsTest {
  @Test
  void aCapitalMMeansMinutesAndIsWarnedOfOnce() {
    Logger logger = (Logger) LoggerFactory.getLogger(Quantities.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      assertThat(Units.duration("61M", TimeUnit.MINUTES)).hasValue(61);
      assertThat(new Units.Seconds().convert("61M")).isEqualTo(3660);
      assertThat(new Units.WholeSeconds().convert("1H2M3S")).isEqualTo(3723);
      assertThat(new Units.Millis().convert("1m 1MIN 5MS")).isEqualTo(120_005);
      assertThat(new Units.Bytes().convert("6M")).isEqualTo(6 << 20);
    } finally {
      logger.detachAppender(log);
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            first -> assertThat(first).contains("'61M' means minutes, not months"),
            second -> assertThat(second).contains("'1H2M3S'"));
  }
}

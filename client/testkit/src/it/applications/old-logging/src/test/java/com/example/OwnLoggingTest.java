package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.silkkv.testkit.EmbeddedSilkKv;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OwnLoggingTest {
  @Test
  void theNodeNeitherFillsNorChangesTheApplicationsLog() {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    root.addAppender(log);
    try (EmbeddedSilkKv node = EmbeddedSilkKv.start()) {
      root.info("started");

      assertEquals(List.of("started"), log.list.stream().map(ILoggingEvent::getMessage).toList());
    } finally {
      root.detachAppender(log);
    }
  }
}

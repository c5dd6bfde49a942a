package io.silkkv.engine;

import io.silkkv.engine.scheduler.Lane;
import io.silkkv.engine.scheduler.ProcessorTurns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes daemon threads that yield the CPU to requests, as those of deep compactions do. */
public record BulkThreads(String name) implements ThreadFactory {
  private static final Logger LOG = LoggerFactory.getLogger(BulkThreads.class);

  /**
   * Lets requests preempt the JIT compilers of this process, which new kinds of work keep busy for
   * many seconds. They keep their share of the CPU, as flushes do. Linux only.
   */
  public static void includeCompilers() {
    ProcessorTurns turns = new ProcessorTurns();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        if (isCompiler(thread)) {
          turns.giveWay(Lane.FLUSH, Long.parseLong(thread.getFileName().toString()));
        }
      }
    } catch (IOException e) {
      LOG.debug("the system does not list threads", e);
    }
  }

  /** Further compilers are started by these, and inherit their turns. */
  private static boolean isCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
          .contains(" CompilerThre");
    } catch (IOException endedMeanwhile) {
      return false;
    }
  }

  @Override
  public Thread newThread(Runnable task) {
    Thread thread =
        new Thread(
            () -> {
              new ProcessorTurns().giveWay(Lane.DEEP);
              task.run();
            },
            name);
    thread.setDaemon(true);
    return thread;
  }
}

package io.silkkv.raftsm.ratis.plain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/** Observes {@link FileChannel#force} in this JVM, through the flight recorder. */
final class Fsyncs {
  interface Action {
    void run() throws IOException;
  }

  private Fsyncs() {}

  /** The files and directories that any thread syncs while an action runs. */
  static List<Path> during(Action action) throws IOException {
    Path control = Files.createTempDirectory("fsyncs");
    Path events = control.resolve("events.jfr");
    try (Recording recording = new Recording();
        FileChannel directory = FileChannel.open(control)) {
      recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
      recording.start();
      action.run();
      directory.force(true);
      recording.stop();
      recording.dump(events);
      List<Path> synced =
          RecordingFile.readAllEvents(events).stream()
              .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
              .map(event -> event.getString("path"))
              .filter(Objects::nonNull)
              .map(Path::of)
              .toList();
      assertThat(synced).as("the recorder sees the fsync of a directory").contains(control);
      return synced;
    } finally {
      Files.deleteIfExists(events);
      Files.delete(control);
    }
  }
}

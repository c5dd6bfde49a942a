package io.silkkv.raftsm.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.silkkv.engine.testkit.MemFileSystem;
import io.silkkv.engine.testkit.Seeded;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The test plays Ratis' log thread. */
class LogSyncHookTest {
  @RegisterExtension final Seeded seeded = new Seeded();
  @TempDir Path directory;
  private final MemFileSystem disk = new MemFileSystem();
  private final List<String> written = new ArrayList<>();
  private LogFiles log;
  private LogEndMarker endMarker;
  private LogSyncHook watch;
  private SegmentChannel channel;

  @BeforeEach
  void start() throws IOException {
    log = new LogFiles(disk, seeded.random());
    log.open(0, 9);
    endMarker = new LogEndMarker(disk, directory, "n1");
    endMarker.open(LogEnd.NONE);
    watch =
        new LogSyncHook(
            disk,
            LogFiles.LOG,
            endMarker,
            new LogSyncs(() -> 0, nanos -> {}),
            zeros -> channel = new SegmentChannel(openFile(), zeros),
            (bytes, zeros, extended) -> written.add(bytes + (extended ? " and metadata" : "")),
            (what, cause) -> {
              throw new AssertionError(what, cause);
            });
  }

  @AfterEach
  void stop() throws IOException {
    endMarker.close();
    if (channel != null) {
      channel.close();
    }
  }

  private FileChannel openFile() throws IOException {
    return FileChannel.open(Files.createTempFile(directory, "", ""), StandardOpenOption.WRITE);
  }

  @Test
  void theEndMarkerMovesAfterTheFsync() throws Exception {
    CompletableFuture<Void> sync = watch.flush(9);
    assertThat(endMarker.read()).isEqualTo(LogEnd.NONE);
    sync.get();
    assertThat(endMarker.read()).isEqualTo(new LogEnd(3, 9));
  }

  @Test
  void theEndMarkerIsSyncedAtTheTickAfterItsTermHasChanged() throws Exception {
    List<Runnable> syncs = new ArrayList<>();
    watch.flush(8).get();
    endMarker.tick(syncs::add);
    watch.flush(9).get();
    endMarker.tick(syncs::add);

    assertThat(syncs).hasSize(1);
  }

  @Test
  void theNameOfANewSegmentIsDurableBeforeItsFirstAcknowledgement() throws Exception {
    watch.flush(9).get();
    log.write("next", 10, 10, 4, 0);
    disk.rename(LogFiles.LOG.resolve("log_inprogress_0"), LogFiles.LOG.resolve("log_0-9"));
    disk.rename(LogFiles.LOG.resolve("next"), LogFiles.LOG.resolve("log_inprogress_10"));
    watch.flush(10).get();
    assertThat(LogFiles.names(disk.crashCloneLosingAll()))
        .containsExactly("log_0-9", "log_inprogress_10");
    assertThat(endMarker.read()).isEqualTo(new LogEnd(4, 10));
  }

  @Test
  void theEndMarkerGoesBackBeforeATruncationAndStaysUntilItIsDone() throws Exception {
    watch.flush(7).get();
    CompletableFuture<Void> truncation = watch.truncate(5);
    watch.flush(9).get();
    assertThat(new LogEnd(1, 4).lacks(endMarker.read())).isFalse();
    assertThat(watch.durableIndex()).isEqualTo(4);
    truncation.get();
    watch.flush(5).get();
    assertThat(watch.durableIndex()).isEqualTo(5);
  }

  @Test
  void onlyTheThreadThatSyncsIsTheLogs() throws Exception {
    assertThat(watch.isOnLogThread()).isFalse();
    watch.flush(9).get();

    assertThat(watch.isOnLogThread()).isTrue();
    var elsewhere = new FutureTask<>(watch::isOnLogThread);
    Thread.ofVirtual().start(elsewhere).join();
    assertThat(elsewhere.get()).isFalse();
  }

  @Test
  void aCheckpointMovesTheEndOfTheLog() throws Exception {
    watch.installing(new LogEnd(2, 5));
    assertThat(endMarker.read()).isEqualTo(new LogEnd(2, 5));
    watch.flush(6).get();
    assertThat(watch.durableIndex()).isEqualTo(6);
  }

  @Test
  void aLogThatIsDeletedWhileItIsWrittenFails() throws Exception {
    watch.flush(8).get();
    log.delete("log_inprogress_0");
    assertThatThrownBy(() -> watch.flush(9).get()).hasMessageContaining("was deleted");
  }

  @Test
  void theRecordNamesItsPeerAndSaysNothingWhenDamaged() throws Exception {
    watch.flush(9).get();
    assertThatThrownBy(new LogEndMarker(disk, directory, "n1-later")::read)
        .hasMessageContaining("another peer");
    Path file = directory.resolve("log-end");
    byte[] whole = Files.readAllBytes(file);
    assertThat(HexFormat.of().formatHex(whole))
        .isEqualTo("0147ae0aec000000000000000300000000000000099ca08f4b");
    for (int i = 0; i < whole.length; i++) {
      byte[] damaged = whole.clone();
      damaged[i] ^= 1;
      Files.write(file, damaged);
      assertThat(endMarker.read()).isNull();
    }
  }

  @Test
  void aSyncReportsItsDeviceWritesBeforeAnyEntryIsApplied() throws Exception {
    watch.flush(5).get();
    for (long index = 6; index <= 7; index++) {
      assertThat(channel.write(ByteBuffer.allocate(1_000))).isEqualTo(1_000);
      channel.force(false);
      watch.flush(index).get();
    }
    channel.close();
    watch.flush(8).get();

    assertThat(written)
        .containsExactly(
            "4096 and metadata",
            (5096 + ZerosAhead.MIN_BYTES) + " and metadata",
            "5096",
            "4096 and metadata");
    assertThat(channel.isOpen()).as("the next segment has its own").isTrue();
  }
}

package io.silkkv.ops.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveFilesTest {
  private static final int FILES = 200;
  private static final int LISTINGS = 500;

  @TempDir private Path root;

  @Test
  void filesThatVanishMeanwhileDoNotDisturb() throws Exception {
    Path kept = Files.writeString(Files.createDirectory(root.resolve("shard")).resolve("a"), "abc");
    AtomicBoolean ended = new AtomicBoolean();
    CompletableFuture<Void> busy = CompletableFuture.runAsync(() -> comeAndGo(ended));
    try {
      for (int i = 0; i < LISTINGS; i++) {
        assertThat(LiveFiles.sizes(root)).containsEntry(kept, 3L);
      }
    } finally {
      ended.set(true);
    }
    busy.join();

    assertThat(LiveFiles.sizes(root)).isEqualTo(Map.of(kept, 3L));
    assertThat(LiveFiles.sizes(root.resolve("none"))).isEmpty();
  }

  private void comeAndGo(AtomicBoolean ended) {
    try {
      while (!ended.get()) {
        for (int i = 0; i < FILES; i++) {
          Files.createFile(root.resolve("table-" + i));
        }
        for (int i = 0; i < FILES; i++) {
          Files.delete(root.resolve("table-" + i));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.silkkv.raftsm.host;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.WritableFile;
import io.silkkv.raftsm.group.LossTerms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Remembers that a person has accepted a loss on this node. Writes may be gone after one, so an
 * archive of changes cannot go on across it.
 *
 * <pre>
 * accepted-losses/UUID   empty; one for each loss
 * </pre>
 *
 * The node may stop again before anyone has asked it, so the {@linkplain LossTerms group's term}
 * tells of the loss too.
 *
 * @param shards the directory of the node's shards
 */
public record AcceptedLosses(FileSystem files, Path shards) {
  /** Durable when it returns. */
  void add() throws IOException {
    files.createDirectories(directory());
    try (WritableFile mark =
        files.create(directory().resolve(UUID.randomUUID().toString()), IoClass.LOG)) {
      mark.sync();
    }
    files.syncDirectory(directory());
    files.syncDirectory(shards);
  }

  /** One for each loss so far. */
  public List<String> ids() throws IOException {
    return files.exists(directory()) ? files.list(directory()) : List.of();
  }

  private Path directory() {
    return shards.resolve("accepted-losses");
  }
}

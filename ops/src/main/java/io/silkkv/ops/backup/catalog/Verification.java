package io.silkkv.ops.backup.catalog;

import io.silkkv.ops.base.UserFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Reads every byte of backups. A file that several share is read once. Not thread-safe. */
public final class Verification {
  private final Catalog catalog;
  private final LongConsumer progress;

  /** What is wrong with each file read so far, by hash. */
  private final Map<String, Optional<String>> checked = new HashMap<>();

  /** Tells {@code progress} the size of each file that it has read. */
  public Verification(Catalog catalog, LongConsumer progress) {
    this.catalog = catalog;
    this.progress = progress;
  }

  /** A line for each damaged or missing object of a backup. */
  public List<String> problems(String id) {
    List<String> problems = new ArrayList<>();
    for (Backup.Shard shard :
        catalog.tryRead(id, problems::add).map(Backup::shards).orElse(List.of())) {
      for (Backup.File file : shard.files()) {
        checked
            .computeIfAbsent(file.sha256(), unused -> check(file))
            .map(problem -> problem + " (" + file.name() + " of shard " + shard.id() + ")")
            .ifPresent(problems::add);
      }
    }
    return problems;
  }

  private Optional<String> check(Backup.File file) {
    try {
      catalog.copy(file, OutputStream.nullOutputStream());
      progress.accept(file.bytes());
      return Optional.empty();
    } catch (DamagedException e) {
      return Optional.of(UserFiles.reason(e));
    } catch (IOException e) {
      throw catalog.failure("read " + Catalog.filePath(file.sha256()) + " in", e);
    }
  }
}

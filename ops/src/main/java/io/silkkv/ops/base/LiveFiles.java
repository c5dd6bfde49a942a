package io.silkkv.ops.base;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the files of a directory that is in use, where they may vanish during the listing. */
public final class LiveFiles {
  private LiveFiles() {}

  /**
   * All regular files below a directory with their sizes in bytes; empty if there is no such
   * directory.
   *
   * @throws IOException if the directory or one below it cannot be read although it is there
   */
  public static SortedMap<Path, Long> sizes(Path root) throws IOException {
    SortedMap<Path, Long> sizes = new TreeMap<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              sizes.put(file, attributes.size());
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            return goOnIfGone(failure);
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
              throws IOException {
            return goOnIfGone(failure);
          }
        });
    return sizes;
  }

  private static FileVisitResult goOnIfGone(@Nullable IOException failure) throws IOException {
    if (failure == null || failure instanceof NoSuchFileException) {
      return FileVisitResult.CONTINUE;
    }
    throw failure;
  }
}

package io.silkkv.ops.windows;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * What Windows refuses and Linux allows, for the files under one directory. Linux tells which files
 * are open, so those of {@code java.io} and of libraries count too. Thread-safe.
 */
final class WindowsRules {
  private static final Pattern BAD_NAME =
      Pattern.compile("(?i).*[<>:\"|?*\\\\].*|.*[. ]|(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?");

  /** Marks the descriptors of NIO, which alone opens files with {@code FILE_SHARE_DELETE}. */
  private static final int O_NOFOLLOW =
      System.getProperty("os.arch").equals("aarch64") ? 0x8000 : 0x20000;

  private final FileSystemProvider linux;
  private final Path root;
  private final Queue<String> refusals = new ConcurrentLinkedQueue<>();

  record OpenFile(Path path, boolean sharesDelete) {}

  WindowsRules(FileSystemProvider linux, Path root) {
    this.linux = linux;
    this.root = root;
  }

  boolean govern(Path path) {
    return path.startsWith(root);
  }

  /** All so far, also those that the caller has swallowed. */
  List<String> refusals() {
    return List.copyOf(refusals);
  }

  /** Case counts as on macOS too. */
  void checkName(Path path) throws IOException {
    if (!govern(path)) {
      return;
    }
    String name = path.getFileName().toString();
    refuseIf(BAD_NAME.matcher(name).matches(), path, "no valid name");
    String[] siblings = new File(path.getParent().toString()).list();
    for (String other : Objects.requireNonNullElse(siblings, new String[0])) {
      refuseIf(!other.equals(name) && other.equalsIgnoreCase(name), path, "the same as " + other);
    }
  }

  void checkOpen(Path path) throws IOException {
    refuseIf(govern(path) && isDirectory(path), path, "a directory cannot be opened");
    checkName(path);
  }

  void checkDelete(Path path) throws IOException {
    refuseIfOpen(path, open -> open.path.equals(path) && !open.sharesDelete, "open in java.io");
  }

  void checkMove(Path from, Path to) throws IOException {
    checkName(to);
    checkDelete(from);
    refuseIfOpen(to, open -> open.path.equals(to), "an open file cannot be replaced");
    refuseIfOpen(
        from,
        open -> open.path.startsWith(from) && !open.path.equals(from),
        "a directory with open files cannot be renamed");
    refuseIf(govern(to) && isDirectory(to), to, "a directory cannot be replaced");
  }

  /** Without those that are deleted: their names are free at once, as on NTFS of today. */
  List<OpenFile> openFiles() {
    List<OpenFile> files = new ArrayList<>();
    for (String number : Objects.requireNonNull(new File("/proc/self/fd").list())) {
      Path link = root.resolve("/proc/self/fd/" + number);
      try {
        Path path = linux.readSymbolicLink(link);
        if (govern(path) && !path.toString().endsWith(" (deleted)")) {
          boolean sharesDelete = (flags(number) & O_NOFOLLOW) != 0;
          // The number may have passed to another file meanwhile.
          if (linux.readSymbolicLink(link).equals(path)) {
            files.add(new OpenFile(path, sharesDelete));
          }
        }
      } catch (IOException expected) {
        // It was closed meanwhile.
      }
    }
    return files;
  }

  private static boolean isDirectory(Path path) {
    return new File(path.toString()).isDirectory();
  }

  private int flags(String descriptor) throws IOException {
    try (var in = linux.newInputStream(root.resolve("/proc/self/fdinfo/" + descriptor))) {
      String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      return Integer.parseInt(text.replaceFirst("(?s).*?flags:\\s*(\\d+).*", "$1"), 8);
    }
  }

  private void refuseIfOpen(Path path, Predicate<OpenFile> blocks, String why) throws IOException {
    refuseIf(govern(path) && openFiles().stream().anyMatch(blocks), path, why);
  }

  private void refuseIf(boolean broken, Path path, String why) throws FileSystemException {
    if (broken) {
      refusals.add(path + ": " + why);
      throw new AccessDeniedException(path.toString(), null, why);
    }
  }
}

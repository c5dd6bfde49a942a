package io.silkkv.ops.base;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;

/** Files that a person names on the command line. */
public final class UserFiles {
  private UserFiles() {}

  /**
   * The path with exactly these bytes. {@code Path.of(String)} encodes by the locale, and so cannot
   * name every file; a URI can.
   *
   * @param name see {@link ByteText}
   */
  public static Path path(String name) {
    Path path = Path.of(name.startsWith("/") ? "/" : "");
    for (String part : name.split("/", -1)) {
      if (!part.isEmpty()) {
        String escaped = HexFormat.of().withPrefix("%").formatHex(ByteText.encode(part));
        path = path.resolve(Path.of(URI.create("file:///" + escaped)).getName(0));
      }
    }
    // The JVM resolves against its own name of the working directory, even a garbled one.
    boolean garbled = System.getProperty("user.dir", "").contains("\uFFFD");
    return garbled && !isDash(path) ? Path.of("/proc/self/cwd").resolve(path) : path;
  }

  /** The file whose name is that of another and an ASCII suffix. */
  public static Path withSuffix(Path file, String suffix) {
    return file.resolveSibling(Path.of(URI.create(file.toUri() + suffix)).getFileName());
  }

  /** Whether it stands for standard input. */
  public static boolean isDash(Path file) {
    return file.toString().equals("-");
  }

  /** Opens a file, a pipe or, for {@code -}, standard input. */
  public static InputStream open(Path file, Console console) throws IOException {
    return isDash(file) ? console.in() : Files.newInputStream(file);
  }

  /**
   * How a command ends when it cannot read a file.
   *
   * @param role what the file is to the command, such as an option's name
   */
  public static OpsException unreadable(String role, Path file, IOException failure) {
    String name = isDash(file) ? "standard input" : role + " " + file;
    return new OpsException(
        ExitCode.BAD_INPUT,
        failure instanceof NoSuchFileException
            ? name + " does not exist"
            : name + " cannot be read: " + reason(failure),
        failure);
  }

  /** In words: the message of most exceptions about files is the path alone. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "No such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "Permission denied";
    }
    return Objects.requireNonNullElse(
        failure instanceof FileSystemException named ? named.getReason() : failure.getMessage(),
        failure.toString());
  }
}

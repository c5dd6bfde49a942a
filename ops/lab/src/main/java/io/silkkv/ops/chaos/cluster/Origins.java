package io.silkkv.ops.chaos.cluster;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds out which node opened a connection: Linux lists the sockets of the machine with their
 * ports, and those of each process. Thread-safe.
 */
final class Origins {
  private static final List<String> TABLES = List.of("net/tcp", "net/tcp6");
  private static final int LOCAL_ADDRESS = 1;
  private static final int INODE = 9;

  private final Path proc;
  private final Supplier<Map<String, Long>> pids;

  /**
   * @param proc the process file system
   * @param pids process ids by node
   */
  Origins(Path proc, Supplier<Map<String, Long>> pids) {
    this.proc = proc;
    this.pids = pids;
  }

  /** The node whose process holds the socket with a local port; {@link Network#CLIENTS} if none. */
  String of(int port) throws IOException {
    Set<String> sockets = sockets(port);
    for (Map.Entry<String, Long> node : pids.get().entrySet()) {
      if (holds(node.getValue(), sockets)) {
        return node.getKey();
      }
    }
    return Network.CLIENTS;
  }

  /** {@code socket:[inode]} of all sockets with a local port. */
  private Set<String> sockets(int port) throws IOException {
    String suffix = String.format(Locale.ROOT, ":%04X", port);
    Set<String> sockets = new HashSet<>();
    for (String table : TABLES) {
      Path file = proc.resolve(table);
      if (!Files.exists(file)) {
        continue;
      }
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields.length > INODE && fields[LOCAL_ADDRESS].endsWith(suffix)) {
          sockets.add("socket:[" + fields[INODE] + "]");
        }
      }
    }
    return sockets;
  }

  private boolean holds(long pid, Set<String> sockets) throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(proc.resolve(Long.toString(pid)).resolve("fd"))) {
      for (Path file : files) {
        if (sockets.contains(target(file))) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException e) {
      // The process has ended: it holds nothing.
      return false;
    }
  }

  private static String target(Path file) throws IOException {
    try {
      return Files.readSymbolicLink(file).toString();
    } catch (NoSuchFileException e) {
      // Closed meanwhile: then it is not the connection that is asked for.
      return "";
    }
  }
}

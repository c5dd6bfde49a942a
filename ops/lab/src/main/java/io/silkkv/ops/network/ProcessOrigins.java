package io.silkkv.ops.network;

import io.silkkv.testkit.internal.network.Network;
import io.silkkv.testkit.internal.network.Origins;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Finds out which node opened a connection: Linux lists the sockets of the machine with their
 * ports, and those of each process. Thread-safe.
 */
final class ProcessOrigins implements Origins {
  private static final List<String> TABLES = List.of("net/tcp", "net/tcp6");
  private static final int LOCAL_ADDRESS = 1;
  private static final int INODE = 9;

  private final Path proc;
  private final Supplier<Map<String, Long>> pids;

  /**
   * @param proc the process file system
   * @param pids process ids by node
   */
  ProcessOrigins(Path proc, Supplier<Map<String, Long>> pids) {
    this.proc = proc;
    this.pids = pids;
  }

  /**
   * For the sockets that are open now, by their local port: the node whose process holds one, or
   * {@link Network#CLIENTS}. Takes long, however few are asked for.
   */
  @Override
  public Lookup now() throws IOException {
    Map<String, Integer> ports = ports();
    Map<Integer, String> nodes = new HashMap<>();
    for (Map.Entry<String, Long> node : pids.get().entrySet()) {
      for (String file : files(node.getValue())) {
        Integer port = ports.get(file);
        if (port != null) {
          nodes.put(port, node.getKey());
        }
      }
    }
    return (door, caller) -> nodes.getOrDefault(caller.getPort(), Network.CLIENTS);
  }

  /** The local port of each {@code socket:[inode]}. */
  private Map<String, Integer> ports() throws IOException {
    Map<String, Integer> ports = new HashMap<>();
    for (String table : TABLES) {
      Path file = proc.resolve(table);
      if (!Files.exists(file)) {
        continue;
      }
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.strip().split("\\s+", -1);
        int colon = fields.length > INODE ? fields[LOCAL_ADDRESS].indexOf(':') : -1;
        if (colon >= 0) {
          ports.put(
              "socket:[" + fields[INODE] + "]",
              Integer.parseInt(fields[LOCAL_ADDRESS].substring(colon + 1), 16));
        }
      }
    }
    return ports;
  }

  private List<String> files(long pid) throws IOException {
    List<String> targets = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(proc.resolve(Long.toString(pid)).resolve("fd"))) {
      for (Path file : files) {
        targets.add(target(file));
      }
    } catch (NoSuchFileException | DirectoryIteratorException e) {
      // The process has ended: it holds nothing.
    }
    return targets;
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

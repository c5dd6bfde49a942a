package io.silkkv.ops.device;

import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A control group that limits one resource of a process. */
public abstract class ControllerGroup implements AutoCloseable {
  /** Where a group is, and which version of control groups it has. */
  record Place(Path directory, boolean versionOne) {}

  final Path group;
  final boolean versionOne;

  ControllerGroup(Place place) {
    this.group = place.directory();
    this.versionOne = place.versionOne();
  }

  /**
   * Moves a process in, with all its threads. What it has cached before stays outside of a limit.
   */
  public final void add(long pid) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
  }

  @Override
  public final String toString() {
    return group.toString();
  }

  /** Removes the group; its process must have ended. */
  @Override
  public final void close() throws IOException {
    Files.deleteIfExists(group);
  }

  /**
   * Makes a group without a limit.
   *
   * @param key of the scenario that needs it
   * @throws OpsException when this machine or this user cannot
   */
  static Place place(Path proc, String controller, String name, String key) {
    try {
      return create(proc, controller, name);
    } catch (IOException e) {
      throw new OpsException(
          ExitCode.BAD_INPUT,
          key + " needs a control group (" + e.getMessage() + "). Run as root",
          e);
    }
  }

  /**
   * In version 1 of control groups it lies below this process's own, whose limits still hold. In
   * version 2 it lies below the root, and all controllers share the group of a name.
   *
   * @param proc where the process file system is mounted
   */
  private static Place create(Path proc, String controller, String name) throws IOException {
    Optional<String> own =
        Files.readAllLines(proc.resolve("self/cgroup")).stream()
            .map(line -> line.split(":", 3))
            .filter(fields -> fields.length == 3 && lists(fields[1], controller))
            .map(fields -> fields[2])
            .findFirst();
    String root =
        Files.readAllLines(proc.resolve("mounts")).stream()
            .map(line -> line.split(" ", -1))
            .filter(fields -> fields.length > 3)
            .filter(fields ->
                own.isPresent()
                    ? fields[2].equals("cgroup") && lists(fields[3], controller)
                    : fields[2].equals("cgroup2"))
            .map(fields -> fields[1])
            .findFirst()
            .orElseThrow(() -> new IOException("no " + controller + " controller is mounted"));
    if (own.isEmpty()) {
      Files.writeString(Path.of(root, "cgroup.subtree_control"), "+" + controller);
    }
    return new Place(Files.createDirectories(Path.of(root, own.orElse(""), name)), own.isPresent());
  }

  private static boolean lists(String commaSeparated, String controller) {
    return List.of(commaSeparated.split(",", -1)).contains(controller);
  }
}

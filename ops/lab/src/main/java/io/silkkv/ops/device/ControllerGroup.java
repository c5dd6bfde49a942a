package io.silkkv.ops.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The directory of a control group in which one controller, such as {@code cpu}, is on. */
record ControllerGroup(Path directory, boolean versionOne) {
  /**
   * In version 1 of control groups it lies below this process's own, whose limits still hold. In
   * version 2 it lies below the root, and all controllers share the group of a name.
   *
   * @param proc where the process file system is mounted
   */
  static ControllerGroup create(Path proc, String controller, String name) throws IOException {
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
            .filter(
                fields ->
                    own.isPresent()
                        ? fields[2].equals("cgroup") && lists(fields[3], controller)
                        : fields[2].equals("cgroup2"))
            .map(fields -> fields[1])
            .findFirst()
            .orElseThrow(() -> new IOException("no " + controller + " controller is mounted"));
    if (own.isEmpty()) {
      Files.writeString(Path.of(root, "cgroup.subtree_control"), "+" + controller);
    }
    return new ControllerGroup(
        Files.createDirectories(Path.of(root, own.orElse(""), name)), own.isPresent());
  }

  private static boolean lists(String commaSeparated, String controller) {
    return List.of(commaSeparated.split(",", -1)).contains(controller);
  }
}

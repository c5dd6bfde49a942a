package io.silkkv.ops.it;

import java.nio.file.Files;
import java.nio.file.Path;

/** Files of the source tree, whichever module's tests run. */
public final class Checkout {
  private Checkout() {}

  public static Path file(String fromRoot) {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve(".mvn"))) {
      root = root.getParent();
    }
    return root.resolve(fromRoot);
  }
}

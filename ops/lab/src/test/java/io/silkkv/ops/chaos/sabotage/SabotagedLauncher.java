package io.silkkv.ops.chaos.sabotage;

import io.silkkv.ops.chaos.run.ChaosPlan;
import io.silkkv.ops.local.Launcher;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;

/** A launcher whose nodes load an agent: {@code bin/silkkv} with one more JVM option. */
public final class SabotagedLauncher {
  private SabotagedLauncher() {}

  /**
   * @param dir takes the agent and a script
   * @param type a class of this package with a method {@code premain}
   * @param argument for it
   */
  public static Launcher of(Path dir, Class<?> type, String argument) throws IOException {
    Path agent = dir.resolve("sabotage.jar");
    writeAgent(agent, type);
    Path script = dir.resolve("silkkv-sabotaged");
    Path product = Path.of("../bin/silkkv").toAbsolutePath();
    Files.writeString(
        script,
        "#!/bin/sh\nSILKKV_JAVA_OPTS=\"$SILKKV_JAVA_OPTS -javaagent:"
            + agent
            + "="
            + argument
            + "\" exec "
            + product
            + " \"$@\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    return new Launcher(script, Path.of(System.getProperty("java.home")));
  }

  /** The agent's classes and the library that it uses, in one jar. */
  static void writeAgent(Path jar, Class<?> type) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(new Attributes.Name("Premain-Class"), type.getName());
    manifest.getMainAttributes().put(new Attributes.Name("Can-Retransform-Classes"), "true");
    Path library = location(ByteBuddy.class);
    Path own =
        location(SabotageAgent.class)
            .resolve(SabotageAgent.class.getPackageName().replace('.', '/'));
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        JarFile in = new JarFile(library.toFile());
        Stream<Path> classes = Files.list(own)) {
      // The library's classes for this Java are those at the root; newer variants only help
      // debuggers.
      for (JarEntry entry : in.stream().filter(e -> e.getName().startsWith("net/")).toList()) {
        try (InputStream bytes = in.getInputStream(entry)) {
          add(out, entry.getName(), bytes);
        }
      }
      // Bug refers to it, and the lab is not on a node's class path.
      String order = ChaosPlan.Order.class.getName().replace('.', '/') + ".class";
      try (InputStream bytes = ChaosPlan.class.getResourceAsStream("/" + order)) {
        add(out, order, bytes);
      }
      List<Path> agent =
          classes
              .filter(file ->
                  file.getFileName().toString().contains("Agent")
                      || file.getFileName().toString().equals("Bug.class"))
              .toList();
      for (Path file : agent) {
        try (InputStream bytes = Files.newInputStream(file)) {
          add(
              out,
              SabotageAgent.class.getPackageName().replace('.', '/') + "/" + file.getFileName(),
              bytes);
        }
      }
    }
  }

  private static void add(JarOutputStream out, String name, InputStream bytes) throws IOException {
    out.putNextEntry(new JarEntry(name));
    OutputStream entry = out;
    bytes.transferTo(entry);
    out.closeEntry();
  }

  private static Path location(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}

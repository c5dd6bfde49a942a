package io.silkkv.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The node and its libraries, which this jar carries as jars. They get a class loader that sees the
 * JDK and nothing of the application, so neither side meets the other's gRPC, protobuf or logging.
 * Relocation could not do that: the native code of zstd, LZ4 and JNA names its classes.
 */
final class NodeClasses {
  /** One for the JVM, so that later nodes find their classes loaded. Guarded by this class. */
  private static @Nullable NodeClasses shared;

  private final ClassLoader loader;

  private NodeClasses(ClassLoader loader) {
    this.loader = loader;
  }

  static synchronized NodeClasses get() throws IOException {
    if (shared == null) {
      shared =
          new NodeClasses(
              new URLClassLoader("silkkv-node", unpack(), ClassLoader.getPlatformClassLoader()));
    }
    return shared;
  }

  private static URL[] unpack() throws IOException {
    Path directory = Files.createTempDirectory("silkkv-classes-");
    directory.toFile().deleteOnExit();
    copy("simplelogger.properties", directory);
    List<URL> path = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String jar : text("node/jars.txt").strip().split(":", -1)) {
      path.add(copy(jar, directory).toUri().toURL());
    }
    return path.toArray(URL[]::new);
  }

  private static Path copy(String resource, Path directory) throws IOException {
    Path file = directory.resolve(Path.of(resource).getFileName());
    file.toFile().deleteOnExit();
    try (InputStream in = open(resource)) {
      Files.copy(in, file);
    }
    return file;
  }

  /** A resource of this package. */
  static String text(String resource) throws IOException {
    try (InputStream in = open(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static InputStream open(String resource) throws IOException {
    InputStream in = NodeClasses.class.getResourceAsStream(resource);
    if (in == null) {
      throw new IOException("silkkv-testkit lacks " + resource + "; build it with mvn package");
    }
    return in;
  }

  /** Calls {@code io.silkkv.node.GuestNode.start}, and throws what that throws. */
  AutoCloseable start(Path config, List<String> overrides, CompletableFuture<String> fault)
      throws Exception {
    AutoCloseable node = inside(() -> invokeStart(config, overrides, fault));
    return () ->
        inside(
            () -> {
              node.close();
              return node;
            });
  }

  private AutoCloseable invokeStart(
      Path config, List<String> overrides, CompletableFuture<String> fault) throws Exception {
    try {
      return (AutoCloseable)
          loader
              .loadClass("io.silkkv.node.GuestNode")
              .getMethod("start", Path.class, List.class, CompletableFuture.class)
              .invoke(null, config, overrides, fault);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception thrown ? thrown : e;
    }
  }

  /** Libraries find their services by the thread's loader, which the node's threads inherit. */
  private <T> T inside(Callable<T> work) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader outside = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return work.call();
    } finally {
      thread.setContextClassLoader(outside);
    }
  }
}

package io.silkkv.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node and its libraries, which this jar carries as jars. They get a class loader that sees the
 * JDK and nothing of the application, so neither side sees the other's gRPC, protobuf or logging.
 * Relocation could not do that: the native code of zstd and LZ4 names its classes.
 */
final class NodeClasses {
  private static final String GUEST = "io.silkkv.node.GuestNode";
  private static final String ADMIN = "io.silkkv.node.GuestAdmin";
  private static final String DETOURS = "io.silkkv.router.names.Detours";

  /**
   * By a node's place in its cluster. They last, so that later nodes find their classes loaded.
   * Guarded by this class.
   */
  private static final List<NodeClasses> SHARED = new ArrayList<>();

  private final URLClassLoader loader;

  private NodeClasses(URL[] path) {
    this.loader = new URLClassLoader("silkkv-node", path, ClassLoader.getPlatformClassLoader());
  }

  /** For a single node. */
  static NodeClasses get() throws IOException {
    return ofNode(0);
  }

  /** The nodes of a cluster have a loader each, and so their own detours. */
  static synchronized NodeClasses ofNode(int index) throws IOException {
    JavaUpdate.require(Runtime.version());
    while (SHARED.size() <= index) {
      SHARED.add(new NodeClasses(SHARED.isEmpty() ? unpack() : SHARED.get(0).loader.getURLs()));
    }
    return SHARED.get(index);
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

  /** A {@code GuestNode} of these classes. */
  final class Guest {
    private final Object node;

    private Guest(Object node) {
      this.node = node;
    }

    void close() throws Exception {
      var _ = call(GUEST, node, "close");
    }
  }

  /** Returns when a single node serves all calls. */
  Guest start(Path config, List<String> overrides, CompletableFuture<String> fault)
      throws Exception {
    return new Guest(Objects.requireNonNull(call(GUEST, null, "start", config, overrides, fault)));
  }

  /** Returns when a node of a cluster has opened its ports. */
  Guest launch(Path config, List<String> overrides, CompletableFuture<String> fault)
      throws Exception {
    return new Guest(Objects.requireNonNull(call(GUEST, null, "launch", config, overrides, fault)));
  }

  void addDetours(Map<String, String> byAdvertised) throws Exception {
    var _ = call(DETOURS, null, "add", byAdvertised);
  }

  void removeDetours(Map<String, String> byAdvertised) throws Exception {
    var _ = call(DETOURS, null, "remove", byAdvertised);
  }

  /** The files are an admin's CA, certificate and key. */
  void addUsers(List<String> endpoints, List<Path> tls, Map<String, Map<String, String>> users)
      throws Exception {
    var _ = call(ADMIN, null, "addUsers", endpoints, tls, users);
  }

  /** Without TLS, there are no files. */
  void split(List<String> endpoints, List<Path> tls, byte[] key) throws Exception {
    var _ = call(ADMIN, null, "split", endpoints, tls, key);
  }

  /** Calls a class's only public method of a name, and throws what that throws. */
  private @Nullable Object call(
      String className, @Nullable Object target, String name, Object... arguments)
      throws Exception {
    Method method =
        Stream.of(loader.loadClass(className).getMethods())
            .filter(each -> each.getName().equals(name))
            .findFirst()
            .orElseThrow();
    // Libraries find their services by the thread's loader, which the node's threads inherit.
    Thread thread = Thread.currentThread();
    ClassLoader outside = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception thrown ? thrown : e;
    } finally {
      thread.setContextClassLoader(outside);
    }
  }
}

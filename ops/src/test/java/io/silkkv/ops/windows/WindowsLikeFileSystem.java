package io.silkkv.ops.windows;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The paths of {@link WindowsLikeProvider}: those of Linux, wrapped so that they lead to it. */
final class WindowsLikeFileSystem extends FileSystem {
  private final FileSystemProvider provider;
  private final FileSystem linux;

  WindowsLikeFileSystem(FileSystemProvider provider, FileSystem linux) {
    this.provider = provider;
    this.linux = linux;
  }

  Path wrap(Path real) {
    return (Path)
        Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, new Wrapper(this, real));
  }

  static Path unwrap(Path path) {
    return Proxy.isProxyClass(path.getClass())
        ? ((Wrapper) Proxy.getInvocationHandler(path)).real
        : path;
  }

  private record Wrapper(WindowsLikeFileSystem files, Path real) implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
        throws Throwable {
      return switch (method.getName()) {
        case "getFileSystem" -> files;
        case "toFile" -> new File(real.toString());
        case "iterator" -> InvocationHandler.invokeDefault(proxy, method);
        default -> forward(method, arguments == null ? new Object[0] : arguments);
      };
    }

    private @Nullable Object forward(Method method, Object[] arguments) throws Throwable {
      for (int i = 0; i < arguments.length; i++) {
        arguments[i] = arguments[i] instanceof Path path ? unwrap(path) : arguments[i];
      }
      try {
        Object result = method.invoke(real, arguments);
        return result instanceof Path path ? files.wrap(path) : result;
      } catch (InvocationTargetException e) {
        throw e.getCause();
      }
    }
  }

  @Override
  public Set<String> supportedFileAttributeViews() {
    return Set.of("basic");
  }

  @Override
  public Path getPath(String first, String... more) {
    return wrap(linux.getPath(first, more));
  }

  @Override
  public FileSystemProvider provider() {
    return provider;
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public String getSeparator() {
    return linux.getSeparator();
  }

  @Override
  public Iterable<Path> getRootDirectories() {
    return List.of(getPath("/"));
  }

  @Override
  public Iterable<FileStore> getFileStores() {
    return linux.getFileStores();
  }

  @Override
  public PathMatcher getPathMatcher(String pattern) {
    return linux.getPathMatcher(pattern);
  }

  @Override
  public UserPrincipalLookupService getUserPrincipalLookupService() {
    return linux.getUserPrincipalLookupService();
  }

  @Override
  public WatchService newWatchService() throws IOException {
    return linux.newWatchService();
  }
}

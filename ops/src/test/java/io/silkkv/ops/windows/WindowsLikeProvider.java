package io.silkkv.ops.windows;

import static io.silkkv.ops.windows.WindowsLikeFileSystem.unwrap;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The default file system of a JVM on Linux, made to behave as the JDK's does on Windows. It has
 * only basic attributes, no file keys, neither {@code /proc} nor {@code /sys}, and obeys {@link
 * WindowsRules} under the directory that the property {@link #ROOT} names. Thread-safe.
 */
public final class WindowsLikeProvider extends FileSystemProvider {
  static final String ROOT = "silkkv.windows.root";

  private final FileSystemProvider linux;
  private final WindowsLikeFileSystem files;
  private final WindowsRules rules;

  /** Called by the JDK, for {@code -Djava.nio.file.spi.DefaultFileSystemProvider}. */
  public WindowsLikeProvider(FileSystemProvider linux) {
    FileSystem real = linux.getFileSystem(URI.create("file:///"));
    this.linux = linux;
    this.files = new WindowsLikeFileSystem(this, real);
    this.rules = new WindowsRules(linux, real.getPath(System.getProperty(ROOT)));
  }

  WindowsRules rules() {
    return rules;
  }

  private static Path real(Path path, FileAttribute<?>... attributes) throws IOException {
    if (attributes.length > 0) {
      throw new UnsupportedOperationException(attributes[0].name());
    }
    if (path.startsWith("/proc") || path.startsWith("/sys")) {
      throw new NoSuchFileException(path.toString());
    }
    return unwrap(path);
  }

  private Set<OpenOption> opening(Path path, Set<? extends OpenOption> options) throws IOException {
    rules.checkOpen(real(path));
    Set<OpenOption> marked = new HashSet<>(options);
    if (rules.govern(real(path))) {
      marked.add(LinkOption.NOFOLLOW_LINKS);
    }
    return marked;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return linux.newFileChannel(real(path, attributes), opening(path, options));
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public AsynchronousFileChannel newAsynchronousFileChannel(
      Path path,
      Set<? extends OpenOption> options,
      @Nullable ExecutorService executor,
      FileAttribute<?>... attributes)
      throws IOException {
    return linux.newAsynchronousFileChannel(
        real(path, attributes), opening(path, options), executor);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var entries =
        linux.newDirectoryStream(real(directory), each -> filter.accept(files.wrap(each)))) {
      entries.forEach(each -> found.add(files.wrap(each)));
    }
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        return found.iterator();
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    rules.checkName(real(directory));
    linux.createDirectory(real(directory, attributes));
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    rules.checkName(real(link));
    linux.createLink(real(link), real(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    rules.checkDelete(real(path));
    linux.delete(real(path));
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) throws IOException {
    rules.checkName(real(to));
    linux.copy(real(from), real(to), options);
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    rules.checkMove(real(from), real(to));
    linux.move(real(from), real(to), options);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    if (type != BasicFileAttributes.class) {
      throw new UnsupportedOperationException(type.getName());
    }
    A found = linux.readAttributes(real(path), type, options);
    return type.cast(
        Proxy.newProxyInstance(
            null,
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                method.getName().equals("fileKey") ? null : method.invoke(found, arguments)));
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return linux.readAttributes(real(path), basic(names), options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    linux.setAttribute(real(path), basic(name), value, options);
  }

  private static String basic(String names) {
    if (names.contains(":") && !names.startsWith("basic:")) {
      throw new UnsupportedOperationException("the view of " + names + " is not available");
    }
    return names;
  }

  @Override
  public <V extends FileAttributeView> @Nullable V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return type == BasicFileAttributeView.class
        ? linux.getFileAttributeView(unwrap(path), type, options)
        : null;
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    linux.checkAccess(real(path), modes);
  }

  @Override
  public boolean isSameFile(Path one, Path other) throws IOException {
    return linux.isSameFile(real(one), real(other));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return linux.isHidden(real(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return linux.getFileStore(real(path));
  }

  @Override
  public String getScheme() {
    return linux.getScheme();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return files;
  }

  @Override
  public Path getPath(URI uri) {
    return files.wrap(linux.getPath(uri));
  }
}

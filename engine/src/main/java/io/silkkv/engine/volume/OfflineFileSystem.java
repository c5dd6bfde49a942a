package io.silkkv.engine.volume;

import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.ForwardingFileSystem;
import io.silkkv.engine.io.ReadableFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The files of a stopped node, whatever volumes its tables are on. It follows references and
 * changes no pool: new tables are plain files, and the node's next start cleans up. Thread-safe.
 */
public final class OfflineFileSystem extends ForwardingFileSystem {
  private final FileSystem files;

  public OfflineFileSystem(FileSystem files) {
    super(files);
    this.files = files;
  }

  @Override
  public ReadableFile open(Path file) throws IOException {
    return files.open(follow(file));
  }

  @Override
  public ReadableFile openUncached(Path file) throws IOException {
    return files.openUncached(follow(file));
  }

  @Override
  public long size(Path file) throws IOException {
    return files.size(follow(file));
  }

  private Path follow(Path file) throws IOException {
    UUID id = TableReference.read(files, file);
    if (id == null) {
      return file;
    }
    Path above = file.toAbsolutePath().normalize().getParent();
    for (; above != null; above = above.getParent()) {
      VolumeList list = VolumeList.read(files, above);
      if (list != null) {
        return find(file, id, above, list);
      }
    }
    throw new IOException(
        file
            + " refers to an SST file on another volume; read it within its node's data directory");
  }

  private Path find(Path file, UUID id, Path root, VolumeList list) throws IOException {
    List<Path> volumes = new ArrayList<>(List.of(root));
    list.entries().stream()
        .filter(each -> !each.drained())
        .forEach(each -> volumes.add(each.path()));
    List<Path> absent = new ArrayList<>();
    for (Path volume : volumes) {
      Pool pool = Pool.of(volume);
      if (files.exists(pool.table(id))) {
        return pool.table(id);
      }
      if (!files.exists(pool.directory())) {
        absent.add(volume);
      }
    }
    if (!absent.isEmpty()) {
      throw new IOException("the SST file " + file + " may be on " + absent + "; mount that first");
    }
    throw new NoSuchFileException(file.toString(), null, "no volume has the SST file " + id);
  }
}

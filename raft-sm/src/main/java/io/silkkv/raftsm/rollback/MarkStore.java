package io.silkkv.raftsm.rollback;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.silkkv.engine.io.AtomicFile;
import io.silkkv.engine.io.FileSystem;
import io.silkkv.engine.io.IoClass;
import io.silkkv.engine.io.ReadableFile;
import io.silkkv.raftsm.command.EntryFormatException;
import io.silkkv.raftsm.group.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest {@link Mark} of each peer in each group. One file holds them all, so their fsyncs do
 * not grow with the groups. A mark that is old or missing only proves less, so neither a damaged
 * file nor a failed write stops the node.
 *
 * <p>Thread-safe. Only {@link #save} and {@link #close} wait for the disk.
 */
public final class MarkStore {
  private static final Logger LOG = LoggerFactory.getLogger(MarkStore.class);

  /** Enough for a million marks. */
  private static final int LARGEST_BYTES = 64 << 20;

  /** By term first: after a loss, a group goes on in a later term with lower indexes. */
  private static final Comparator<Position> AGE =
      Comparator.comparingLong(Position::term).thenComparingLong(Position::index);

  private final AtomicFile file;

  /** Taken before {@code this}. */
  private final Object saving = new Object();

  /** By peer and group; of a peer, those that have moved last come last. */
  @GuardedBy("this")
  private final Map<String, SequencedMap<Long, Mark>> marks = new HashMap<>();

  @GuardedBy("this")
  private long changes;

  @GuardedBy("saving")
  private long savedChanges;

  @GuardedBy("saving")
  private boolean failing;

  @GuardedBy("saving")
  private boolean closed;

  private MarkStore(AtomicFile file) {
    this.file = file;
  }

  /** With the marks that a data directory has. */
  public static MarkStore open(FileSystem files, Path dataDirectory) {
    Path path = dataDirectory.resolve("PEER_MARKS");
    MarkStore store = new MarkStore(new AtomicFile(files, path));
    try {
      if (files.exists(path)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(LARGEST_BYTES, files.size(path)));
        try (ReadableFile in = files.open(path)) {
          in.read(0, bytes, IoClass.RECOVERY);
        }
        Mark.decode(bytes.array()).forEach(store::raise);
      }
    } catch (IOException | EntryFormatException damaged) {
      LOG.warn("{} cannot be used, and is written anew: {}", path, damaged.getMessage());
    }
    return store;
  }

  /** Keeps a mark unless there is a newer one. */
  synchronized void raise(Mark mark) {
    Mark known = find(mark.group(), mark.peer());
    if (known == null || AGE.compare(mark.entry(), known.entry()) > 0) {
      marks.computeIfAbsent(mark.peer(), _ -> new LinkedHashMap<>()).putLast(mark.group(), mark);
      changes++;
    }
  }

  synchronized @Nullable Mark find(long group, String peer) {
    SequencedMap<Long, Mark> ofPeer = marks.get(peer);
    return ofPeer == null ? null : ofPeer.get(group);
  }

  synchronized List<Mark> ofGroup(long group) {
    return marks.values().stream().map(each -> each.get(group)).filter(Objects::nonNull).toList();
  }

  /** The marks of a peer that have moved last. */
  synchronized List<Mark> latestOf(String peer, int count) {
    SequencedMap<Long, Mark> ofPeer = marks.get(peer);
    return ofPeer == null ? List.of() : ofPeer.reversed().values().stream().limit(count).toList();
  }

  synchronized void remove(Mark mark) {
    SequencedMap<Long, Mark> ofPeer = marks.get(mark.peer());
    if (ofPeer != null && ofPeer.remove(mark.group(), mark)) {
      changes++;
      if (ofPeer.isEmpty()) {
        marks.remove(mark.peer());
      }
    }
  }

  synchronized void removeIf(Predicate<Mark> outdated) {
    all().stream().filter(outdated).forEach(this::remove);
  }

  private synchronized List<Mark> all() {
    return marks.values().stream().flatMap(each -> each.values().stream()).toList();
  }

  /** Nothing is written once this has returned. */
  void close() {
    synchronized (saving) {
      closed = true;
    }
  }

  /** Writes the file if a mark has changed. */
  void save() {
    synchronized (saving) {
      long now;
      List<Mark> content;
      synchronized (this) {
        if (closed || changes == savedChanges) {
          return;
        }
        now = changes;
        content = all();
      }
      try {
        file.write(Mark.encode(content));
        savedChanges = now;
        failing = false;
      } catch (IOException failure) {
        if (!failing) {
          LOG.warn("{} cannot be written yet: {}", file.file(), failure.getMessage());
        }
        failing = true;
      }
    }
  }
}

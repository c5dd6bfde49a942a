package io.silkkv.ops.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.silkkv.engine.api.Slice;
import io.silkkv.ops.backup.catalog.Archive;
import io.silkkv.ops.backup.catalog.Backup;
import io.silkkv.ops.ingest.KeyRange;
import io.silkkv.ops.ingest.ScratchDirectory;
import io.silkkv.ops.ingest.SortedRecords;
import io.silkkv.router.KeyOrder;
import io.silkkv.router.KeyText;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.WatchChange;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What has become of each key between a base and a restore point, sorted into temporary files: one
 * for each shard of the base. Any thread may read them, and more than once.
 *
 * <pre>
 * file  = *(keyLength:i32 key stateLength:i32 state) -1:i32
 * state = version:i64 millisLeft:i64 value           millisLeft: -1 for a delete
 * </pre>
 */
final class SortedChanges implements AutoCloseable {
  private static final int END = -1;
  private static final long DELETED = -1;
  private static final int HEAD_BYTES = 2 * Long.BYTES;
  private static final int BUFFER_BYTES = 128 << 10;

  private final ScratchDirectory scratch;
  private final DeletedRanges deleted = new DeletedRanges();
  private final RestoreSource source;
  private final KeyRange range;

  /** Has none before {@link #load}. */
  SortedChanges(RestoreSource source, KeyRange range, Path directory) {
    this.source = source;
    this.range = range;
    this.scratch = ScratchDirectory.inUsersDirectory(directory);
  }

  /**
   * Reads and checks every segment. The base's own votes do not count: each has become a change, or
   * is still a vote.
   */
  void load(Archive archive, RestorePoint point, LongConsumer progress) throws IOException {
    try (var sorter =
        new SortedRecords(
            Objects.requireNonNull(scratch.directory().getParent()), SortedRecords.MEMORY_BYTES)) {
      archive.replay(
          source.backup(), point, (change, madeBy) -> add(sorter, change, madeBy), progress);
      VoteTally ballot = new VoteTally();
      point.getShardsList().forEach(shard -> ballot.count(shard.getView().getVotes()));
      for (RestorePoint.Shard shard : point.getShardsList()) {
        var view = shard.getView();
        for (Edit edit :
            VotedEdits.of(ballot.committed(view.getVotes()), view.getClockMillis(), deleted)
                .values()) {
          put(sorter, edit, VotedEdits.VERSION);
        }
      }
      write(sorter.sorted());
    }
  }

  private void add(SortedRecords sorter, WatchChange change, Instant madeBy) throws IOException {
    if (change.getKind() == WatchChange.Kind.INGEST) {
      if (overlaps(change) && !source.withoutIngests()) {
        throw source.lacks("that were ingested from " + KeyText.show(change.getKey()) + " on");
      }
    } else if (change.getKind() == WatchChange.Kind.DELETE_RANGE) {
      if (overlaps(change)) {
        deleted.add(slice(change.getKey()), slice(change.getEnd()), change.getVersion());
      }
    } else if (KeyOrder.inRange(change.getKey(), range.start(), range.end())) {
      Slice value = change.getKind() == WatchChange.Kind.PUT ? slice(change.getValue()) : null;
      put(
          sorter,
          new Edit(
              slice(change.getKey()),
              value,
              KeySink.aged(change.getMillisLeft(), millisSince(madeBy))),
          change.getVersion());
    }
  }

  private boolean overlaps(WatchChange ofRange) {
    return !new KeyRange(ofRange.getKey(), ofRange.getEnd()).common(range).isEmpty();
  }

  /** Too few rather than too many, so that no TTL ends early. */
  private long millisSince(Instant time) {
    return Duration.between(time, source.earliest()).toMillis();
  }

  private static void put(SortedRecords sorter, Edit edit, long version) throws IOException {
    Slice value = Objects.requireNonNullElse(edit.value(), Slice.EMPTY);
    ByteBuffer state = ByteBuffer.allocate(HEAD_BYTES + value.length());
    state
        .putLong(version)
        .putLong(edit.value() == null ? DELETED : edit.millisLeft())
        .put(value.toByteBuffer());
    sorter.put(edit.key().toByteArray(), state.array());
  }

  private void write(SortedRecords.Cursor sorted) throws IOException {
    byte[] key = sorted.next() ? sorted.copyKey() : null;
    for (Backup.Shard shard : source.backup().shards()) {
      try (var out =
          new DataOutputStream(
              new BufferedOutputStream(Files.newOutputStream(file(shard)), BUFFER_BYTES))) {
        while (key != null
            && KeyOrder.isBefore(UnsafeByteOperations.unsafeWrap(key), shard.end())) {
          byte[] state = sorted.copyValue();
          out.writeInt(key.length);
          out.write(key);
          out.writeInt(state.length);
          out.write(state);
          key = sorted.next() ? sorted.copyKey() : null;
        }
        out.writeInt(END);
      }
    }
  }

  /** The scan of a base's shard. */
  interface Scan {
    void into(KeySink sink) throws IOException, InterruptedException;
  }

  /** Brings the keys that a shard of the base has in {@code [from, to)} up to the point. */
  void apply(Backup.Shard shard, Slice from, Slice to, Scan base, KeySink sink)
      throws IOException, InterruptedException {
    long passed = millisSince(source.backup().taken());
    try (var in =
        new DataInputStream(
            new BufferedInputStream(Files.newInputStream(file(shard)), BUFFER_BYTES))) {
      Overlay overlay = new Overlay(() -> next(in, from, to), sink);
      base.into((key, value, millisLeft) -> {
        if (deleted.versionAt(key) == 0) {
          overlay.accept(key, value, KeySink.aged(millisLeft, passed));
        }
      });
      overlay.finish();
    }
  }

  private @Nullable Edit next(DataInputStream in, Slice from, Slice to) throws IOException {
    for (int length = in.readInt(); length != END; length = in.readInt()) {
      Slice key = Slice.wrap(read(in, length));
      ByteBuffer state = ByteBuffer.wrap(read(in, in.readInt()));
      if (key.compareTo(to) >= 0) {
        break;
      }
      if (key.compareTo(from) >= 0) {
        long version = state.getLong();
        long millisLeft = state.getLong();
        return millisLeft == DELETED || deleted.versionAt(key) > version
            ? new Edit(key, null, KeySink.PERMANENT)
            : new Edit(key, Slice.wrap(state.array(), HEAD_BYTES, state.remaining()), millisLeft);
      }
    }
    return null;
  }

  private static byte[] read(DataInputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  private Path file(Backup.Shard shard) {
    return scratch.directory().resolve(shard.id() + ".changes");
  }

  private static Slice slice(ByteString bytes) {
    return Slice.wrap(bytes.toByteArray());
  }

  @Override
  public void close() {
    scratch.close();
  }
}

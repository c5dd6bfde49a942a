package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.silkkv.engine.NativeLibraries;
import io.silkkv.ops.backup.store.ObjectStore;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.ChangeSegment;
import io.silkkv.v1.RestorePoint;
import io.silkkv.v1.SegmentChain;
import io.silkkv.v1.WatchChange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The restore points of a destination, and the changes that lead to them from their base backups.
 * Public methods fail with {@link OpsException}. Thread-safe.
 *
 * <pre>
 * changes/NAME   a ChangeSegment; see {@link SegmentId}
 * points/NAME    a RestorePoint, written after all that it needs; see {@link PointName}
 *
 * object = sha256:32 bytes  format:u8 (1)  zstd(message)      encrypted as a whole, if at all
 * sha256 : of the object's path, and of all that follows the hash
 * </pre>
 */
public final class Archive {
  private static final byte FORMAT = 1;
  private static final int HASH_BYTES = 32;
  private static final int MAX_OBJECT_BYTES = 64 << 20;
  private static final int COMPRESSION_LEVEL = 1;

  private final Catalog catalog;

  /** Takes changes, those of one key in their order. */
  public interface ChangeSink {
    /**
     * @param madeBy the change was not made after this
     */
    void accept(WatchChange change, Instant madeBy) throws IOException;
  }

  Archive(Catalog catalog) {
    this.catalog = catalog;
  }

  /** All points, also those whose base is gone, from earlier to later states. */
  public List<PointName> points() {
    return list(PointName.FOLDER)
        .flatMap(item -> PointName.parse(item.name()).stream())
        .sorted(PointName.ORDER)
        .toList();
  }

  Map<SegmentId, SegmentId.Listed> segments() {
    Map<SegmentId, SegmentId.Listed> segments = new HashMap<>();
    list(SegmentId.FOLDER)
        .flatMap(item -> SegmentId.Listed.of(item).stream())
        .forEach(listed -> segments.put(listed.id(), listed));
    return segments;
  }

  private Stream<ObjectStore.Item> list(String folder) {
    try {
      return catalog.store().list(folder).stream();
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** No archived change has a larger version. */
  public long highestVersion() {
    return segments().values().stream().mapToLong(SegmentId.Listed::highest).max().orElse(0);
  }

  public RestorePoint read(PointName name) {
    try {
      return get(name.path(), RestorePoint.parser());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /**
   * Reads the changes that lead from a base to a point. They are chosen by the sequences of key
   * ranges, because shards may have split and merged between the two.
   *
   * @param progress told the size of each object that was read
   * @throws IOException only from the sink
   */
  public void replay(Backup base, RestorePoint point, ChangeSink sink, LongConsumer progress)
      throws IOException {
    Sequences from = new Sequences(base);
    Sequences to = new Sequences(point);
    String token = point.getChanges().getFromToken();
    check(from.covers(Sequences.ofToken(token)) && to.covers(from), base);
    for (SegmentId.Listed listed : find(point.getChanges())) {
      ChangeSegment segment = segment(listed);
      check(segment.getFromToken().equals(token), base);
      Instant sealed = Instant.ofEpochMilli(segment.getSealedMillis());
      for (WatchChange change : segment.getChangesList()) {
        if (change.getVersion() > from.at(change.getKey())
            && change.getVersion() <= to.at(change.getKey())) {
          sink.accept(change, sealed);
        }
      }
      token = segment.getToToken();
      progress.accept(listed.bytes());
    }
    check(Sequences.ofToken(token).covers(to), base);
  }

  private static void check(boolean gapless, Backup base) {
    if (!gapless) {
      throw new OpsException(
          ExitCode.DAMAGED,
          "the archived changes do not lead from backup "
              + base.id()
              + " to the restore point; choose an earlier one");
    }
  }

  /** Checks that all segments of a chain exist. Reads none of them. */
  public void checkComplete(SegmentChain chain) {
    var unused = find(chain);
  }

  private List<SegmentId.Listed> find(SegmentChain chain) {
    Map<SegmentId, SegmentId.Listed> stored = segments();
    return SegmentId.allOf(chain).stream()
        .map(
            id ->
                Optional.ofNullable(stored.get(id))
                    .orElseThrow(() -> catalog.failure("read", missing(id))))
        .toList();
  }

  DamagedException missing(SegmentId id) {
    return catalog.damaged(id.pathPrefix() + "*", "is missing");
  }

  private ChangeSegment segment(SegmentId.Listed listed) {
    try {
      return get(listed.path(), ChangeSegment.parser());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** The chain of a point, and the segments that its run has stored after it. */
  public SegmentChain chainBeyond(PointName name, RestorePoint point) {
    SegmentChain chain = point.getChanges();
    long next =
        chain.getStretchesList().stream()
            .filter(stretch -> stretch.getRun().equals(name.run()))
            .mapToLong(stretch -> stretch.getFirst() + stretch.getCount())
            .max()
            .orElse(0);
    List<SegmentId.Listed> later =
        segments().values().stream()
            .filter(listed -> listed.id().run().equals(name.run()) && listed.id().number() >= next)
            .sorted(Comparator.comparingLong(listed -> listed.id().number()))
            .toList();
    for (SegmentId.Listed listed : later) {
      ChangeSegment segment = segment(listed);
      if (!segment.getFromToken().equals(chain.getToToken())) {
        break;
      }
      chain = listed.id().appendTo(chain, segment);
    }
    return chain;
  }

  /** Begins a run of a follower. */
  public ArchiveWriter begin() {
    return new ArchiveWriter(catalog);
  }

  void put(String path, MessageLite message) throws IOException {
    NativeLibraries.load();
    byte[] packed = Zstd.compress(message.toByteArray(), COMPRESSION_LEVEL);
    ByteBuffer object = ByteBuffer.allocate(HASH_BYTES + 1 + packed.length);
    if (object.capacity() > MAX_OBJECT_BYTES) {
      throw new IOException(path + " would exceed " + MAX_OBJECT_BYTES + " bytes");
    }
    object.position(HASH_BYTES).put(FORMAT).put(packed).put(0, hash(path, object.array()));
    catalog.store().put(path, catalog.keyring().encryption().encrypt(path, object.array()));
  }

  <M> M get(String path, Parser<M> parser) throws IOException {
    byte[] object;
    try (InputStream in = catalog.open(path)) {
      object = in.readNBytes(MAX_OBJECT_BYTES);
    } catch (NoSuchFileException e) {
      throw catalog.damaged(path, "is missing");
    }
    if (object.length <= HASH_BYTES
        || !Arrays.equals(Arrays.copyOf(object, HASH_BYTES), hash(path, object))) {
      throw catalog.damaged(path, "has a wrong checksum");
    }
    if (object[HASH_BYTES] != FORMAT) {
      throw catalog.damaged(
          path, "has format " + object[HASH_BYTES] + ", which needs a newer release");
    }
    NativeLibraries.load();
    try (InputStream in =
        new ZstdInputStreamNoFinalizer(
            new ByteArrayInputStream(object, HASH_BYTES + 1, object.length))) {
      return parser.parseFrom(in);
    } catch (IOException e) {
      throw catalog.damaged(path, "is malformed: " + e.getMessage());
    }
  }

  private static byte[] hash(String path, byte[] object) {
    MessageDigest digest = Sha256.start();
    digest.update(path.getBytes(UTF_8));
    digest.update(object, HASH_BYTES, object.length - HASH_BYTES);
    return digest.digest();
  }
}

package io.silkkv.ops.backup.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.silkkv.engine.tools.NativeLibraries;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * The restore points of a destination, and the changes that lead to them from their base backups.
 * Public methods fail with {@link OpsException}. Thread-safe.
 *
 * <pre>
 * changes/NAME   a ChangeSegment; see {@link SegmentId}
 * points/NAME    a RestorePoint, written after all that it needs; see {@link PointName}
 *
 * object = sha256:32 bytes  format:u8  zstd(message)      encrypted as a whole, if at all
 * sha256 : of the object's path, and of all that follows the hash
 * format : 2 for a segment with an ingest, which release 0.4.0 would take for a delete; else 1
 * </pre>
 */
public final class Archive {
  private static final byte FORMAT = 1;
  private static final byte FORMAT_WITH_INGESTS = 2;
  private static final int HASH_BYTES = 32;
  private static final int MAX_OBJECT_BYTES = 64 << 20;
  private static final int COMPRESSION_LEVEL = 1;

  private final BackupCatalog catalog;

  /** Takes changes, those of one key in their order. */
  public interface ChangeSink {
    /**
     * @param madeBy the change was not made after this
     */
    void accept(WatchChange change, Instant madeBy) throws IOException;
  }

  Archive(BackupCatalog catalog) {
    this.catalog = catalog;
  }

  public PointListing points() {
    try {
      return PointListing.list(catalog.store());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** The points of one base, by number. */
  public List<PointName> pointsOn(String base) {
    List<PointName> points = new ArrayList<>();
    try {
      catalog
          .store()
          .scan(
              PointName.FOLDER,
              List.of(ObjectStore.Range.startingWith(base + "_")),
              item -> PointName.parse(item.name()).ifPresent(points::add));
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
    points.sort(PointName.ORDER);
    return points;
  }

  /** None of the points has a larger version, and no change that was archived behind them. */
  public long highestVersion(PointListing points) {
    return new TrailingSegments(catalog).highestVersion(points);
  }

  /** Empty if it is missing or damaged. */
  Optional<RestorePoint> tryRead(PointName name) {
    return tryGet(name.path(), RestorePoint.parser(), problem -> {});
  }

  <M> Optional<M> tryGet(String path, Parser<M> parser, Consumer<DamagedException> damaged) {
    try {
      return Optional.of(get(path, parser));
    } catch (DamagedException e) {
      damaged.accept(e);
      return Optional.empty();
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  public RestorePoint read(PointName name) {
    try {
      return get(name.path(), RestorePoint.parser());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /**
   * Reads the changes that lead from a base to a point, several objects at once. They are chosen by
   * the sequences of key ranges, because shards may have split and merged between the two.
   *
   * @param progress told the size of each object that was read
   * @throws IOException only from the sink
   */
  public void replay(Backup base, RestorePoint point, ChangeSink sink, LongConsumer progress)
      throws IOException {
    RangeSequences from = new RangeSequences(base);
    RangeSequences to = new RangeSequences(point);
    SegmentChain chain = point.getChanges();
    check(from.covers(RangeSequences.ofToken(chain.getFromToken())) && to.covers(from), base);
    List<SegmentId.Listed> segments;
    try {
      segments = StoredSegments.of(catalog, chain).along(chain);
    } catch (DamagedException e) {
      throw catalog.failure("read", e);
    }
    AtomicReference<String> token = new AtomicReference<>(chain.getFromToken());
    ParallelFetch.ofSegments(catalog.runtime())
        .forEach(
            segments,
            this::segment,
            (listed, segment) -> {
              check(segment.getFromToken().equals(token.getAndSet(segment.getToToken())), base);
              Instant sealed = Instant.ofEpochMilli(segment.getSealedMillis());
              for (WatchChange change : segment.getChangesList()) {
                if (change.getVersion() > from.at(change.getKey())
                    && change.getVersion() <= to.at(change.getKey())) {
                  sink.accept(change, sealed);
                }
              }
              progress.accept(listed.bytes());
            });
    check(RangeSequences.ofToken(Objects.requireNonNull(token.get())).covers(to), base);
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

  /** Checks that no segment of a chain is missing or cut short. Reads only the marked ones. */
  public void checkComplete(SegmentChain chain) {
    try {
      StoredSegments stored = StoredSegments.of(catalog, chain);
      stored.check(chain);
      stored.among(chain, catalog.marked()).forEach(this::segment);
    } catch (DamagedException e) {
      throw catalog.failure("read", e);
    }
  }

  ChangeSegment segment(SegmentId.Listed listed) {
    try {
      return get(listed.path(), ChangeSegment.parser());
    } catch (IOException e) {
      throw catalog.failure("read", e);
    }
  }

  /** The chain of a point, and the segments that its run has stored after it. */
  public SegmentChain chainBeyond(PointName name, RestorePoint point) {
    return new TrailingSegments(catalog).chainBeyond(name, point);
  }

  /** Begins a run of a follower. */
  public ArchiveWriter begin() {
    return new ArchiveWriter(catalog);
  }

  /** Returns the stored size. */
  long put(String path, MessageLite message) throws IOException {
    boolean hasIngest =
        message instanceof ChangeSegment segment && !segment.getIngestToken().isEmpty();
    NativeLibraries.load();
    byte[] packed = Zstd.compress(message.toByteArray(), COMPRESSION_LEVEL);
    ByteBuffer object = ByteBuffer.allocate(HASH_BYTES + 1 + packed.length);
    if (object.capacity() > MAX_OBJECT_BYTES) {
      throw new IOException(path + " would exceed " + MAX_OBJECT_BYTES + " bytes");
    }
    object
        .position(HASH_BYTES)
        .put(hasIngest ? FORMAT_WITH_INGESTS : FORMAT)
        .put(packed)
        .put(0, hash(path, object.array()));
    byte[] stored = catalog.keyring().encryption().encrypt(path, object.array());
    catalog.store().put(path, stored);
    return stored.length;
  }

  /** Points get no marks, because nothing builds on them. */
  private <M> M get(String path, Parser<M> parser) throws IOException {
    return path.startsWith(SegmentId.FOLDER)
        ? catalog.marks().recording(path, () -> decode(path, parser))
        : decode(path, parser);
  }

  private <M> M decode(String path, Parser<M> parser) throws IOException {
    byte[] object;
    try (InputStream in = catalog.open(path)) {
      object = in.readNBytes(MAX_OBJECT_BYTES);
    } catch (NoSuchFileException e) {
      throw catalog.missing(path);
    }
    if (object.length <= HASH_BYTES
        || !Arrays.equals(Arrays.copyOf(object, HASH_BYTES), hash(path, object))) {
      throw catalog.damaged(path, "has a wrong checksum");
    }
    if (object[HASH_BYTES] != FORMAT && object[HASH_BYTES] != FORMAT_WITH_INGESTS) {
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

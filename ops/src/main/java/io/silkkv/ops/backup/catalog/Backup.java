package io.silkkv.ops.backup.catalog;

import com.google.protobuf.ByteString;
import io.silkkv.router.KeyText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One consistent cut through all shards of a cluster.
 *
 * @param incarnationId see {@link io.silkkv.router.ShardMap#incarnationId}
 * @param featureLevel of the cluster; bounds the formats of the files
 * @param shards in key order; they cover every key once
 * @param access users and roles; empty for none
 * @param spacing of a base: if it comes sooner than this after another backup, it does not count
 *     for {@link Retention}; else zero
 */
public record Backup(
    String id,
    Instant taken,
    String clusterId,
    String incarnationId,
    int featureLevel,
    List<Shard> shards,
    ByteString access,
    Duration spacing) {

  /**
   * The image of a shard. Its tables may also hold other keys and later sequences.
   *
   * @param end exclusive; empty for none
   * @param sequence of the last write in the backup
   * @param nodeId whose replica was copied
   * @param files an engine directory
   * @param clockMillis the time by which its keys expire, at the cut; 0 when none had a TTL
   */
  public record Shard(
      long id,
      ByteString start,
      ByteString end,
      long sequence,
      String nodeId,
      List<File> files,
      long clockMillis) {
    /** One without TTLs. */
    public Shard(
        long id, ByteString start, ByteString end, long sequence, String nodeId, List<File> files) {
      this(id, start, end, sequence, nodeId, files, 0);
    }

    public Shard {
      files = List.copyOf(files);
    }
  }

  /**
   * A file of an image.
   *
   * @param name in the engine directory
   * @param sha256 in lower-case hex
   */
  public record File(String name, long bytes, String sha256) {
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    public File {
      // Both become parts of paths.
      if (!NAME.matcher(name).matches() || !Sha256.isHex(sha256)) {
        throw new IllegalArgumentException("bad file name or hash: " + name + ", " + sha256);
      }
    }
  }

  public Backup {
    shards = List.copyOf(shards);
    ByteString next = ByteString.EMPTY;
    for (Shard shard : shards) {
      if (!shard.start().equals(next)) {
        throw new IllegalArgumentException("a gap or an overlap before shard " + shard.id());
      }
      next = shard.end().isEmpty() ? null : shard.end();
    }
    if (next != null) {
      throw new IllegalArgumentException("no shard has the keys from " + KeyText.show(next));
    }
  }

  /** One that always counts. */
  public Backup(
      String id,
      Instant taken,
      String clusterId,
      String incarnationId,
      int featureLevel,
      List<Shard> shards,
      ByteString access) {
    this(id, taken, clusterId, incarnationId, featureLevel, shards, access, Duration.ZERO);
  }

  public Backup withSpacing(Duration least) {
    return new Backup(id, taken, clusterId, incarnationId, featureLevel, shards, access, least);
  }

  /** The files of all shards. */
  public List<File> files() {
    return shards.stream().flatMap(shard -> shard.files().stream()).toList();
  }

  /** Size of all images, shared files included. */
  public long bytes() {
    return files().stream().mapToLong(File::bytes).sum();
  }

  /** No key in it has a larger version. */
  public long sequence() {
    return shards.stream().mapToLong(Shard::sequence).max().orElseThrow();
  }
}

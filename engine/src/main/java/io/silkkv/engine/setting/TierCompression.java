package io.silkkv.engine.setting;

import io.silkkv.engine.api.Compression;
import java.util.List;

/**
 * Compression by the place of a table in the tree. A weaker one for the upper tables saves CPU
 * time, and costs disk bandwidth.
 *
 * @param upper of level 0 and of what is merged from it into the level below
 * @param middle in between
 * @param last of the last level
 */
public record TierCompression(Compression upper, Compression middle, Compression last) {
  /** The three in the order of the levels, with commas. */
  static final ValueType<TierCompression> TYPE =
      ValueType.choice(Compression.class)
          .list("UPPER,MIDDLE,LAST, each none, lz4 or zstd")
          .map(TierCompression::of, tiers -> List.of(tiers.upper, tiers.middle, tiers.last));

  /** One compression for all levels. */
  public static TierCompression all(Compression compression) {
    return new TierCompression(compression, compression, compression);
  }

  private static TierCompression of(List<Compression> tiers) {
    if (tiers.size() != 3) {
      throw new IllegalArgumentException("takes three values, such as lz4,zstd,zstd");
    }
    return new TierCompression(tiers.get(0), tiers.get(1), tiers.get(2));
  }
}

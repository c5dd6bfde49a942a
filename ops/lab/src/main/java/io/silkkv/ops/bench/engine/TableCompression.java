package io.silkkv.ops.bench.engine;

/** How all systems compress their tables. */
enum TableCompression {
  /** Each system's default. */
  OWN,
  NONE,
  LZ4,
  ZSTD,
  /** Zstandard at the bottom, LZ4 everywhere above. */
  LZ4_ZSTD,
  /** Nothing on level 0 and the level that it is merged into, Zstandard at the bottom, else LZ4. */
  TIERS
}

package io.silkkv.ops.bench.engine;

/** A system with options that decide how much space its tables take. */
enum SpaceVariant {
  ROCKSDB("rocksdb", false, TableCompression.OWN, 0, 0),
  ROCKSDB_LZ4_ZSTD("rocksdb-lz4zstd", false, TableCompression.LZ4_ZSTD, 0, 0),
  ROCKSDB_DICTIONARY("rocksdb-dict", false, TableCompression.LZ4_ZSTD, 16 << 10, 0),
  SILKKV("silkkv", true, TableCompression.LZ4_ZSTD, 0, 0),
  SILKKV_DICTIONARY("silkkv-dict", true, TableCompression.LZ4_ZSTD, 16 << 10, 0),
  /** Keeps as much about each key as RocksDB does in its last level: no sequence. */
  SILKKV_NO_VERSIONS("silkkv-noversions", true, TableCompression.LZ4_ZSTD, 16 << 10, 0),
  /** For what prefix encoding saves. */
  SILKKV_WHOLE_KEYS("silkkv-whole-keys", true, TableCompression.LZ4_ZSTD, 0, 1),
  SILKKV_RAW("silkkv-raw", true, TableCompression.NONE, 0, 0),
  SILKKV_RAW_WHOLE_KEYS("silkkv-raw-whole-keys", true, TableCompression.NONE, 0, 1);

  private final String label;
  private final boolean ours;
  private final TableCompression compression;
  private final int dictionaryBytes;
  private final int restartInterval;

  SpaceVariant(
      String label,
      boolean ours,
      TableCompression compression,
      int dictionaryBytes,
      int restartInterval) {
    this.label = label;
    this.ours = ours;
    this.compression = compression;
    this.dictionaryBytes = dictionaryBytes;
    this.restartInterval = restartInterval;
  }

  String label() {
    return label;
  }

  boolean ours() {
    return ours;
  }

  /** Whether the size of this one is held against the other system's. */
  boolean competes() {
    return restartInterval == 0 && compression != TableCompression.NONE;
  }

  /**
   * @param levelZeroFiles files on level 0 from which on they are merged; 0 for the default
   */
  EngineSettings settings(int levelZeroFiles) {
    return new EngineSettings(
        64 << 20,
        2,
        64 << 20,
        3,
        true,
        0,
        compression,
        dictionaryBytes,
        restartInterval,
        this != SILKKV_NO_VERSIONS,
        levelZeroFiles,
        true,
        0,
        0);
  }
}

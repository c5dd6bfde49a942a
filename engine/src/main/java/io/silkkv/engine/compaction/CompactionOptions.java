package io.silkkv.engine.compaction;

import java.util.List;

/** The engine options that compactions read; {@code EngineOption} documents them. Immutable. */
public interface CompactionOptions {
  int l0CompactionTrigger();

  int l0StopWrites();

  int l0OverlapPercent();

  int maxAppendedRuns();

  long levelBaseBytes();

  int levelMultiplier();

  List<Integer> levelMultipliers();

  long targetFileBytes();

  long maxJobBytes();

  int maxL0Jobs();

  int maxSubJobs();

  int maxDeepJobs();

  int tombstonePercent();

  long fileTtlSeconds();

  boolean keyVersions();

  long blobMinBytes();
}

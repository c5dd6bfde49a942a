package io.silkkv.engine.io;

/** The purpose of an I/O request, by which it is counted and scheduled. In order of priority. */
public enum IoClass {
  /** The Raft log: measured, never throttled. */
  LOG,
  /** A get or scan of a client: measured, never throttled. */
  CLIENT_READ,
  /** Log entries sent to followers: measured, never throttled. */
  REPLICATION,
  /** Opening files and replaying edits while a replica starts: measured, never throttled. */
  RECOVERY,
  /** Manifests: small, and written under a lock. Measured, never throttled. */
  METADATA,
  /** Memtable to L0. */
  FLUSH,
  /** L0 into the first sorted level, and merges within L0. */
  L0,
  /** The search for expired keys. Deep compactions need not copy what it deletes. */
  EXPIRY,
  /** Compaction between sorted levels. */
  DEEP,
  /** Checkpoints on their way to another node. */
  TRANSFER,
  /** Background verification, and estimates of sizes and garbage. */
  SCRUB,
  /** Removal of obsolete files. */
  DELETE,
  /** Blocks for the cache that no reader has asked for yet. Gets only what would go unused. */
  WARM;

  /** Whether the I/O scheduler may let such bytes wait. */
  public boolean isThrottled() {
    return compareTo(FLUSH) >= 0;
  }
}

package io.silkkv.engine.scheduler;

/**
 * How full one engine is at one moment.
 *
 * @param writtenBytes bytes written to its memtables since it was opened; only grows
 * @param unflushedBytes size of the memtables that are closed and not yet durable
 * @param freeBytes what still fits into the active memtable before it wants to be flushed
 * @param l0Fill how far compactions are behind: up to a quarter while the write rate has no limit,
 *     and a half where it settles
 * @param debtBytes what compactions have to write until the tree has its shape
 * @param trimming whether a shard merge or a purge of range tombstones waits for its compactions
 * @param storedPerByte what compression leaves of a written byte
 */
public record EngineLoad(
    long writtenBytes,
    long unflushedBytes,
    long freeBytes,
    double l0Fill,
    long debtBytes,
    boolean trimming,
    double storedPerByte) {}

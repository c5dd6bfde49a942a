package io.silkkv.engine.scheduler;

/**
 * How full one engine is at one moment.
 *
 * @param writtenBytes bytes written to its memtables since it was opened; only grows
 * @param unflushedBytes size of the memtables that are closed and not yet durable
 * @param roomBytes what still fits into the active memtable before it wants to be flushed
 * @param l0Fill tables of level 0, as a part of the number that stops writes; or more, when its
 *     bytes near their budget or overdue compactions are about to fill the disk
 * @param debtBytes what compactions have to write until the tree has its shape
 * @param trimming whether a shard merge or a purge of range tombstones waits for its compactions
 * @param storedPerByte what compression leaves of a written byte
 */
public record EngineLoad(
    long writtenBytes,
    long unflushedBytes,
    long roomBytes,
    double l0Fill,
    long debtBytes,
    boolean trimming,
    double storedPerByte) {}

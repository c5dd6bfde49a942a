package io.silkkv.raftsm.shard;

/**
 * An entry as one shard sees it, in the shard's clock. The steps of a shard form a chain, so a
 * store can tell whether it has missed one.
 *
 * @param after index of the shard's previous step; -1 when there was none
 */
public record Step(long after, long term, long index) {}

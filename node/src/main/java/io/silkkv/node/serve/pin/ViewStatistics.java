package io.silkkv.node.serve.pin;

/**
 * What became of pinned views so far.
 *
 * @param open pinned now
 * @param heldBytes log bytes that their shards have taken in since the oldest of each was pinned
 * @param pinned how many were pinned
 * @param refused how many were not, because too many were open
 * @param leasesEnded how many ended because nobody read them
 * @param bytesEnded how many ended because too much was written meanwhile
 */
public record ViewStatistics(
    int open, long heldBytes, long pinned, long refused, long leasesEnded, long bytesEnded) {}

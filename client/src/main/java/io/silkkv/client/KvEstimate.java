package io.silkkv.client;

/**
 * About what a range holds. Overwritten, deleted and expired keys may count until they are
 * compacted.
 *
 * @param keys how many
 * @param bytes of keys and values, before compression
 */
public record KvEstimate(long keys, long bytes) {}

package io.silkkv.router.placement;

/**
 * The state that a node reports.
 *
 * @param zone as it is configured; empty for none
 * @param processors 0 when unknown
 * @param ready whether it has caught up since its start, and can serve
 * @param full whether its disk refuses writes
 * @param slow whether its disk or CPU is too slow for more work
 * @param rank how well it would lead
 * @param freeBytes {@link Long#MAX_VALUE} when unknown
 */
public record NodeStatistics(
    String zone,
    int processors,
    boolean ready,
    boolean full,
    boolean slow,
    LeaderRank rank,
    long freeBytes) {}

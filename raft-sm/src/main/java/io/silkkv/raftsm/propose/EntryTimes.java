package io.silkkv.raftsm.propose;

/**
 * When a log entry reached each stage at its leader, on the node's nanosecond clock. No time is
 * before the one that precedes it.
 *
 * @param appendedNanos it left its batch for the log
 * @param syncedNanos the leader's log had it on disk
 * @param committedNanos it waited for nothing but the applying thread any more
 * @param appliedNanos all its commands were applied
 */
public record EntryTimes(
    long appendedNanos, long syncedNanos, long committedNanos, long appliedNanos) {}

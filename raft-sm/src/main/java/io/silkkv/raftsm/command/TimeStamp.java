package io.silkkv.raftsm.command;

/**
 * What a leader's monotonic clock made of a shard's time when it took a command. See {@link
 * io.silkkv.raftsm.apply.ShardClock}.
 *
 * @param run equal in all stamps that one replica counts on from the same start
 * @param after how many stamps the shard had accepted at that start
 * @param millis the shard's time
 */
public record TimeStamp(long run, long after, long millis) {}

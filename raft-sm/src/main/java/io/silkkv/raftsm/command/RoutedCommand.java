package io.silkkv.raftsm.command;

/** A command in the log of a group, and the shard that it is for. */
public record RoutedCommand(long shardId, Command command) {}

package io.silkkv.raftsm.command;

import java.util.List;

/** Entries of commands for the shard that has its group's number. */
public final class Entries {
  public static final long GROUP = 7;

  private Entries() {}

  public static LogEntry.Commands of(
      long shardId, long millis, long sessionBytes, List<Command> commands) {
    return new LogEntry.Commands(
        millis,
        sessionBytes,
        commands.stream().map(command -> new RoutedCommand(shardId, command)).toList());
  }

  public static byte[] encode(long millis, long sessionBytes, List<Command> commands) {
    return encode(of(GROUP, millis, sessionBytes, commands));
  }

  static byte[] encode(LogEntry.Commands entry) {
    return EntryCodec.entry(
        GROUP, entry, commands(entry).stream().map(EntryCodec::encode).toList());
  }

  public static ShardEntry decode(byte[] bytes) {
    var entry = (LogEntry.Commands) EntryCodec.decode(GROUP, bytes);
    return new ShardEntry(entry.leaderMillis(), entry.sessionBytes(), commands(entry));
  }

  public static List<Command> commands(LogEntry entry) {
    return ((LogEntry.Commands) entry).commands().stream().map(RoutedCommand::command).toList();
  }
}

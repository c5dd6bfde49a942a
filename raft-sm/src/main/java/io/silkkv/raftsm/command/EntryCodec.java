package io.silkkv.raftsm.command;

import static io.silkkv.raftsm.command.ByteWriter.varintSize;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one Raft log entry.
 *
 * <pre>
 * entry     = version:u8 (1)  leader-millis:varint  session-bytes:varint
 *             count:varint  command*  crc32c:u32
 *           | version:u8 (2)  leader-millis:varint  session-bytes:varint
 *             new-shard:varint  key key  crc32c:u32     (split: first key, end of the new shard)
 *           | version:u8 (3)  leader-millis:varint  session-bytes:varint
 *             count:varint  (command | close)*  crc32c:u32   (only with a close)
 *           | version:u8 (4)  leader-millis:varint  session-bytes:varint
 *             count:varint  (shard (command | close))*  crc32c:u32
 *           | version:u8 (5)  leader-millis:varint  session-bytes:varint
 *             map-version:varint  change  crc32c:u32       ({@link ChangeCodec})
 *           | version:u8 (6)  leader-millis:varint  session-bytes:varint
 *             ingest  crc32c:u32                           ({@link IngestCodec})
 *           | version:u8 (7)  leader-millis:varint  session-bytes:varint
 *             count:varint  (shard (command | close | extended))*  crc32c:u32
 *           | version:u8 (8)  the same fields             (only with a step or origins)
 *           | version:u8 (9)  one of the others, compressed   ({@link EntryCompression})
 *           | version:u8 (10) the fields of 7             (only with what needs level 9)
 *           | version:u8 (11) the fields of 7             (only with what needs level 10)
 * shard     = id:varint     (versions 1 to 3 are for the shard that has the group's number)
 * close     = flags:u8 (2, or 6 when settled)  client-id:16 bytes
 * command   = flags:u8 (bit 0: session)  [session]  count:varint  condition*  count:varint  mutation*
 * session   = client-id:16 bytes  sequence:varint  acknowledged-below:varint
 * condition = 1:u8 key            (absent)
 *           | 2:u8 key            (present)
 *           | 3:u8 key version:varint (version equals)
 *           | 4:u8 key value      (value equals)
 *           | 5:u8 interval sequence:varint (none newer; {@link KeyInterval})
 * extended  = flags:u8 (8, bit 0: session, bit 4: stamp, bit 5: step, bit 6: origins,
 *             bit 7: reports touches)
 *             the rest of a command  [stamp [origins]]  watch-millis:varint  count:varint  update*  [step]
 *             ({@link UpdateCodec}, {@link WallOrigins}, {@link StepCodec})
 * stamp     = run:u64  after:varint  millis:varint
 * key, value = length:varint bytes
 * </pre>
 *
 * <p>A varint holds 7 bits per byte, lowest first, in as few bytes as possible. u32 has its highest
 * byte first. The checksum covers all bytes before it: Raft checks what it reads from disk, this
 * one also covers the way between two nodes, where a flipped bit would make replicas differ for
 * ever. A command is encoded when it is proposed; closing an entry only joins such pieces.
 */
public final class EntryCodec {
  static final int VERSION = 1;

  /** A release that knows no splits refuses them by this, and does not become different. */
  static final int SPLIT_VERSION = 2;

  /** Likewise makes older releases refuse an entry that closes a session. */
  static final int CLOSE_VERSION = 3;

  static final int SHARDS_VERSION = 4;
  static final int CHANGE_VERSION = 5;
  static final int INGEST_VERSION = 6;
  static final int EXTENDED_VERSION = 7;
  static final int STEP_VERSION = 8;
  static final int RANGES_VERSION = 10;
  static final int ARITHMETIC_VERSION = 11;

  /** An entry of one command is at most this much longer than the command. */
  public static final int ENTRY_OVERHEAD_BYTES = 1 + 10 + 10 + 1 + 9 + 4;

  private static final String WHAT = "log entry";
  private static final byte[] NO_STEP = {};
  private static final int SMALLEST_ENTRY_BYTES = 1 + 1 + 1 + 1 + 4;
  private static final int FLAG_SESSION = 1;
  private static final int FLAG_CLOSE = 2;
  private static final int FLAG_SETTLED = 4;
  private static final int FLAG_EXTENDED = 8;
  private static final int FLAG_STAMP = 16;
  private static final int FLAG_STEP = 32;
  private static final int FLAG_ORIGINS = 64;
  private static final int FLAG_REPORTS_TOUCHES = 128;
  private static final int SMALLEST_COMMAND_BYTES = 3;
  private static final int SMALLEST_ITEM_BYTES = 2;

  private EntryCodec() {}

  /** The bytes of one command, to be joined by {@link #entry}. */
  public static byte[] encode(Command command) {
    byte[] step = stepBytes(command);
    ByteWriter out = new ByteWriter(bytesBeforeStep(command) + step.length);
    SessionClose close = command.close();
    if (close != null) {
      return out.u8(FLAG_CLOSE | (close.settled() ? FLAG_SETTLED : 0))
          .uuid(close.clientId())
          .finish();
    }
    SessionStamp session = command.session();
    TimeStamp time = command.time();
    WallOrigins origins = origins(command);
    out.u8(
        (session == null ? 0 : FLAG_SESSION)
            | (command.isExtended() ? FLAG_EXTENDED : 0)
            | (time == null ? 0 : FLAG_STAMP)
            | (origins == null ? 0 : FLAG_ORIGINS)
            | (command.reportsTouches() ? FLAG_REPORTS_TOUCHES : 0)
            | (step.length == 0 ? 0 : FLAG_STEP));
    if (session != null) {
      out.uuid(session.clientId()).varint(session.sequence()).varint(session.acknowledgedBelow());
    }
    out.varint(command.conditions().size());
    for (Condition condition : command.conditions()) {
      condition.match(
          absent -> out.u8(1).bytes(absent.key()),
          present -> out.u8(2).bytes(present.key()),
          equals -> out.u8(3).bytes(equals.key()).varint(equals.version()),
          equals -> out.u8(4).bytes(equals.key()).bytes(equals.value()),
          range ->
              out.u8(5)
                  .bytes(range.key())
                  .bytes(KeyInterval.storedEnd(range.end()))
                  .varint(range.sequence()));
    }
    out.varint(command.mutations().count());
    for (Mutation mutation : command.mutations().mutations()) {
      UpdateCodec.encode(mutation, out);
    }
    if (time != null) {
      out.u64(time.run()).varint(time.after()).varint(time.millis());
    }
    if (origins != null) {
      origins.encode(out);
    }
    if (command.isExtended()) {
      UpdateCodec.encode(command.updates(), out.varint(command.watchMillis()));
    }
    return out.raw(step, 0, step.length).finish();
  }

  private static @Nullable WallOrigins origins(Command command) {
    TimeStamp time = command.time();
    return time == null ? null : time.origins();
  }

  private static byte[] stepBytes(Command command) {
    TransactionStep step = command.step();
    return step == null ? NO_STEP : StepCodec.encode(step);
  }

  /**
   * An entry of commands, in the lowest version that can hold it.
   *
   * @param encoded what {@link #encode} made of each of its commands
   */
  public static byte[] entry(long group, LogEntry.Commands entry, List<byte[]> encoded) {
    int size = varintSize(encoded.size());
    int shardBytes = 0;
    int version = VERSION;
    for (int i = 0; i < encoded.size(); i++) {
      RoutedCommand each = entry.commands().get(i);
      size = Math.addExact(size, encoded.get(i).length);
      shardBytes += varintSize(each.shardId());
      if (each.command().needsArithmetic()) {
        version = ARITHMETIC_VERSION;
      } else if (each.command().needsOneKeySpace()) {
        version = Math.max(version, RANGES_VERSION);
      } else if (each.command().isExtended()) {
        boolean older = each.command().step() == null && origins(each.command()) == null;
        version = Math.max(version, older ? EXTENDED_VERSION : STEP_VERSION);
      } else if (each.shardId() != group) {
        version = Math.max(version, SHARDS_VERSION);
      } else if (each.command().close() != null) {
        version = Math.max(version, CLOSE_VERSION);
      }
    }
    size += version >= SHARDS_VERSION ? shardBytes : 0;
    ByteWriter out = begin(version, entry.leaderMillis(), entry.sessionBytes(), size);
    out.varint(encoded.size());
    for (int i = 0; i < encoded.size(); i++) {
      if (version >= SHARDS_VERSION) {
        out.varint(entry.commands().get(i).shardId());
      }
      out.raw(encoded.get(i), 0, encoded.get(i).length);
    }
    return end(out);
  }

  public static byte[] entry(LogEntry.SoloSplit entry) {
    ByteWriter out = begin(SPLIT_VERSION, entry.leaderMillis(), entry.sessionBytes(), 0);
    ChangeCodec.encode(entry.split(), out);
    return end(out);
  }

  public static byte[] entry(LogEntry.Change entry) {
    ByteWriter out = begin(CHANGE_VERSION, entry.leaderMillis(), entry.sessionBytes(), 0);
    ChangeCodec.encode(entry.change(), out.varint(entry.mapVersion()));
    return end(out);
  }

  public static byte[] entry(LogEntry.Ingestion entry) {
    ByteWriter out = begin(INGEST_VERSION, entry.leaderMillis(), entry.sessionBytes(), 0);
    IngestCodec.encode(entry, out);
    return end(out);
  }

  private static ByteWriter begin(int version, long leaderMillis, long sessionBytes, int body) {
    int size = 1 + varintSize(leaderMillis) + varintSize(sessionBytes) + body + 4;
    return new ByteWriter(size).u8(version).varint(leaderMillis).varint(sessionBytes);
  }

  private static byte[] end(ByteWriter out) {
    return out.u32(checksum(out.buffer(), out.size())).finish();
  }

  /**
   * Reads an entry. Slices of the result are views of the array, unless it is compressed.
   *
   * @throws EntryFormatException when the bytes are damaged or of a newer format
   */
  public static LogEntry decode(long group, byte[] stored) {
    byte[] bytes = EntryCompression.decompress(stored);
    if (bytes.length < SMALLEST_ENTRY_BYTES) {
      throw EntryFormatException.corrupt(WHAT, 0, bytes.length + " bytes are too few");
    }
    ByteReader in = new ByteReader(WHAT, bytes, bytes.length - 4);
    // The version decides how everything else is laid out, the checksum included.
    int version = in.version(ARITHMETIC_VERSION);
    ByteReader tail = new ByteReader(WHAT, bytes, bytes.length);
    tail.skip(bytes.length - 4);
    if (tail.u32() != checksum(bytes, bytes.length - 4)) {
      throw EntryFormatException.corrupt(WHAT, bytes.length - 4, "the checksum does not match");
    }
    long leaderMillis = in.varint();
    long sessionBytes = in.varint();
    LogEntry entry =
        switch (version) {
          case SPLIT_VERSION ->
              new LogEntry.SoloSplit(leaderMillis, sessionBytes, ChangeCodec.decodeSplit(in));
          case CHANGE_VERSION ->
              new LogEntry.Change(leaderMillis, sessionBytes, in.varint(), ChangeCodec.decode(in));
          case INGEST_VERSION -> IngestCodec.decode(leaderMillis, sessionBytes, in);
          default ->
              new LogEntry.Commands(leaderMillis, sessionBytes, decodeCommands(in, version, group));
        };
    in.end();
    return entry;
  }

  private static List<RoutedCommand> decodeCommands(ByteReader in, int version, long group) {
    int count = in.count(SMALLEST_COMMAND_BYTES);
    List<RoutedCommand> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      long shardId = version >= SHARDS_VERSION ? in.varint() : group;
      commands.add(new RoutedCommand(shardId, decodeCommand(in, version)));
    }
    return commands;
  }

  private static Command decodeCommand(ByteReader in, int version) {
    int flags = in.u8();
    if (version >= CLOSE_VERSION && (flags & ~FLAG_SETTLED) == FLAG_CLOSE) {
      return Command.closing(new SessionClose(in.uuid(), (flags & FLAG_SETTLED) != 0));
    }
    boolean extended = version >= EXTENDED_VERSION && (flags & FLAG_EXTENDED) != 0;
    int more =
        FLAG_EXTENDED
            | FLAG_STAMP
            | (version >= STEP_VERSION ? FLAG_STEP | FLAG_ORIGINS : 0)
            | (version >= RANGES_VERSION ? FLAG_REPORTS_TOUCHES : 0);
    if ((flags & ~(FLAG_SESSION | (extended ? more : 0))) != 0) {
      throw in.corrupt("unknown command flags " + flags);
    }
    SessionStamp session = (flags & FLAG_SESSION) == 0 ? null : decodeSession(in);
    int conditionCount = in.count(SMALLEST_ITEM_BYTES);
    List<Condition> conditions = new ArrayList<>(conditionCount);
    for (int i = 0; i < conditionCount; i++) {
      conditions.add(decodeCondition(in));
    }
    int mutationCount = in.count(SMALLEST_ITEM_BYTES);
    WriteBatch mutations = new WriteBatch();
    for (int i = 0; i < mutationCount; i++) {
      mutations.add(UpdateCodec.decodeMutation(in.u8(), in));
    }
    if (!extended) {
      return new Command(session, conditions, mutations);
    }
    TimeStamp time =
        (flags & FLAG_STAMP) == 0 ? null : new TimeStamp(in.u64(), in.varint(), in.varint());
    if ((flags & FLAG_ORIGINS) != 0) {
      if (time == null) {
        throw in.corrupt("origins without a stamp");
      }
      time = time.with(WallOrigins.decode(in));
    }
    long watchMillis = in.varint();
    List<Update> updates = UpdateCodec.decodeUpdates(in);
    TransactionStep step = (flags & FLAG_STEP) == 0 ? null : StepCodec.read(in);
    return new Command(
        session,
        conditions,
        mutations,
        null,
        updates,
        time,
        watchMillis,
        step,
        (flags & FLAG_REPORTS_TOUCHES) != 0);
  }

  static WriteBatch.DeleteRange decodeRange(ByteReader in) {
    Slice start = in.bytes();
    Slice end = in.bytes();
    if (start.compareTo(end) >= 0) {
      throw in.corrupt("a range ends before its start");
    }
    return new WriteBatch.DeleteRange(start, end);
  }

  private static SessionStamp decodeSession(ByteReader in) {
    return new SessionStamp(in.uuid(), in.varint(), in.varint());
  }

  private static Condition decodeCondition(ByteReader in) {
    int kind = in.u8();
    if (kind == 5) {
      KeyInterval range = KeyInterval.decode(in);
      return new Condition.NoneNewer(range.start(), range.end(), in.varint());
    }
    Slice key = in.bytes();
    return switch (kind) {
      case 1 -> new Condition.Absent(key);
      case 2 -> new Condition.Present(key);
      case 3 -> new Condition.VersionEquals(key, in.varint());
      case 4 -> new Condition.ValueEquals(key, in.bytes());
      default -> throw in.corrupt("unknown kind of condition " + kind);
    };
  }

  /** Exactly what {@link #encode} makes: a large value must not be copied once more at the end. */
  public static int encodedBytes(Command command) {
    return bytesBeforeStep(command) + stepBytes(command).length;
  }

  private static int bytesBeforeStep(Command command) {
    if (command.close() != null) {
      return 1 + 16;
    }
    long bytes = 1;
    SessionStamp session = command.session();
    if (session != null) {
      bytes += 16 + varintSize(session.sequence()) + varintSize(session.acknowledgedBelow());
    }
    bytes += varintSize(command.conditions().size());
    for (Condition condition : command.conditions()) {
      bytes += 1 + UpdateCodec.bytes(condition.key());
      bytes +=
          condition.<Long>match(
              absent -> 0L,
              present -> 0L,
              equals -> (long) varintSize(equals.version()),
              equals -> UpdateCodec.bytes(equals.value()),
              range ->
                  UpdateCodec.bytes(KeyInterval.storedEnd(range.end()))
                      + varintSize(range.sequence()));
    }
    bytes += varintSize(command.mutations().count());
    for (Mutation mutation : command.mutations().mutations()) {
      bytes += UpdateCodec.bytes(mutation);
    }
    TimeStamp time = command.time();
    if (time != null) {
      bytes += Long.BYTES + varintSize(time.after()) + varintSize(time.millis());
    }
    WallOrigins origins = origins(command);
    if (origins != null) {
      bytes += origins.encodedBytes();
    }
    if (command.isExtended()) {
      bytes += varintSize(command.watchMillis()) + UpdateCodec.bytes(command.updates());
    }
    return (int) Math.min(bytes, Integer.MAX_VALUE - 8);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}

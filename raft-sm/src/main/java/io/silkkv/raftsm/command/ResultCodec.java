package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Counted;
import io.silkkv.raftsm.command.CommandResult.Ended;
import io.silkkv.raftsm.command.CommandResult.Fault;
import io.silkkv.raftsm.command.CommandResult.Locked;
import io.silkkv.raftsm.command.CommandResult.Moved;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.CommandResult.Rejected;
import io.silkkv.raftsm.command.CommandResult.Repeated;
import io.silkkv.raftsm.command.CommandResult.SessionExpired;
import io.silkkv.raftsm.command.CommandResult.Unsettled;
import io.silkkv.raftsm.command.CommandResult.Written;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The bytes of a {@link CommandResult}. Sessions store outcomes; the other results only travel
 * between nodes.
 *
 * <pre>
 * outcome  = 1:u8 version:varint                          (applied)
 *          | 2:u8 index:varint found-version:varint       (condition failed)
 *          | 3:u8 version:varint count:varint value:u64*  (counted)
 *          | 4:u8 index:varint fault:u8                   (rejected)
 *          | 12:u8 the fields of 3  versions              (written; level 9; {@link Versions})
 *          | 13:u8 attempt count:varint value:u64*        (unsettled; level 9)
 * result   = outcome
 *          | 5:u8 counters (prepared) | 6:u8 floor:varint (refused) | 7:u8 outcome (repeated)
 *          | 8:u8 reads:varint (ended) | 9:u8 (locked) | 10:u8 (moved) | 11:u8 (session expired)
 *          | 14:u8 reads:varint  flags:u8 [versions] [home:key]
 *                                                         (ended; level 9)
 * counters = count:varint  (place:u8 value:u64)*
 * </pre>
 */
public final class ResultCodec {
  private ResultCodec() {}

  public static byte[] encode(CommandResult result) {
    ByteWriter out = new ByteWriter(0);
    switch (result) {
      case Prepared prepared -> writeCounters(prepared.counters(), out.u8(5));
      case Refused refused -> out.u8(6).varint(refused.floor());
      case Repeated repeated -> writeOutcome(repeated.outcome(), out.u8(7));
      case Ended ended -> writeEnded(ended, out);
      case Locked _ -> out.u8(9);
      case Moved _ -> out.u8(10);
      case SessionExpired _ -> out.u8(11);
      default -> writeOutcome(result, out);
    }
    return out.finish();
  }

  /**
   * @throws EntryFormatException when the bytes are no result
   */
  public static CommandResult decode(byte[] bytes) {
    ByteReader in = new ByteReader("result of a command", bytes, bytes.length);
    int kind = in.u8();
    CommandResult result =
        switch (kind) {
          case 5 -> new Prepared(readCounters(in));
          case 6 -> new Refused(in.varint());
          case 7 -> new Repeated(readOutcome(in));
          case 8 -> new Ended(in.varint());
          case 14 -> readEnded(in);
          case 9 -> new Locked();
          case 10 -> new Moved();
          case 11 -> new SessionExpired();
          default -> readOutcome(kind, in);
        };
    in.end();
    return result;
  }

  private static void writeEnded(Ended ended, ByteWriter out) {
    Versions versions = ended.versions();
    Slice home = ended.home();
    int flags = (versions == null ? 0 : 1) | (home == null ? 0 : 2);
    if (flags == 0) {
      out.u8(8).varint(ended.reads());
      return;
    }
    out.u8(14).varint(ended.reads()).u8(flags);
    if (versions != null) {
      versions.encode(out);
    }
    if (home != null) {
      out.bytes(home);
    }
  }

  private static Ended readEnded(ByteReader in) {
    long reads = in.varint();

    int flags = in.u8();
    return new Ended(
        reads, (flags & 1) == 0 ? null : Versions.decode(in), (flags & 2) == 0 ? null : in.bytes());
  }

  public static void writeOutcome(CommandResult result, ByteWriter out) {
    switch (result) {
      case Applied applied -> out.u8(1).varint(applied.version());
      case ConditionFailed failed -> out.u8(2).varint(failed.index()).varint(failed.foundVersion());
      case Counted counted -> writeValues(counted.values(), out.u8(3).varint(counted.version()));
      case Written written -> {
        writeValues(written.counters(), out.u8(12).varint(written.version()));
        written.versions().encode(out);
      }
      case Unsettled unsettled ->
          writeValues(unsettled.counters(), StepCodec.write(unsettled.attempt(), out.u8(13)));
      case Rejected rejected -> out.u8(4).varint(rejected.index()).u8(rejected.fault().code());
      default -> throw new IllegalStateException("not a result to remember: " + result);
    }
  }

  public static CommandResult readOutcome(ByteReader in) {
    return readOutcome(in.u8(), in);
  }

  private static CommandResult readOutcome(int kind, ByteReader in) {
    return switch (kind) {
      case 1 -> new Applied(in.varint());
      case 2 -> new ConditionFailed(StepCodec.readIndex(in), in.varint());
      case 3 -> new Counted(in.varint(), readValues(in));
      case 4 -> new Rejected(StepCodec.readIndex(in), readFault(in));
      case 12 -> new Written(in.varint(), readValues(in), Versions.decode(in));
      case 13 -> new Unsettled(readAttempt(in), readValues(in));
      default -> throw in.corrupt("unknown kind of result " + kind);
    };
  }

  private static TransactionAttempt readAttempt(ByteReader in) {
    try {
      return StepCodec.readAttempt(in);
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }

  private static void writeValues(List<Long> values, ByteWriter out) {
    out.varint(values.size());
    values.forEach(out::u64);
  }

  private static List<Long> readValues(ByteReader in) {
    return in.list(Long.BYTES, ByteReader::u64);
  }

  private static Fault readFault(ByteReader in) {
    int code = in.u8();
    for (Fault fault : Fault.values()) {
      if (fault.code() == code) {
        return fault;
      }
    }
    throw in.corrupt("unknown fault " + code);
  }

  public static void writeCounters(Map<Integer, Long> counters, ByteWriter out) {
    out.varint(counters.size());
    new TreeMap<>(counters).forEach((place, value) -> out.u8(place).u64(value));
  }

  public static Map<Integer, Long> readCounters(ByteReader in) {
    Map<Integer, Long> counters = new TreeMap<>();
    for (int left = in.count(1 + Long.BYTES); left > 0; left--) {
      counters.put(in.u8(), in.u64());
    }
    return counters;
  }
}

package io.silkkv.raftsm.command;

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
 * result   = outcome
 *          | 5:u8 counters (prepared) | 6:u8 floor:varint (refused) | 7:u8 outcome (repeated)
 *          | 8:u8 reads:varint (ended) | 9:u8 (locked) | 10:u8 (moved) | 11:u8 (session expired)
 * counters = count:varint  (place:u8 value:u64)*
 * </pre>
 */
public final class ResultCodec {
  private ResultCodec() {}

  public static byte[] encode(CommandResult result) {
    ByteWriter out = new ByteWriter(0);
    if (result instanceof Prepared prepared) {
      writeCounters(prepared.counters(), out.u8(5));
    } else if (result instanceof Refused refused) {
      out.u8(6).varint(refused.floor());
    } else if (result instanceof Repeated repeated) {
      writeOutcome(repeated.outcome(), out.u8(7));
    } else if (result instanceof Ended ended) {
      out.u8(8).varint(ended.reads());
    } else if (result instanceof Locked) {
      out.u8(9);
    } else if (result instanceof Moved) {
      out.u8(10);
    } else if (result instanceof SessionExpired) {
      out.u8(11);
    } else {
      writeOutcome(result, out);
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
          case 9 -> new Locked();
          case 10 -> new Moved();
          case 11 -> new SessionExpired();
          default -> readOutcome(kind, in);
        };
    in.end();
    return result;
  }

  public static void writeOutcome(CommandResult result, ByteWriter out) {
    if (result instanceof Applied applied) {
      out.u8(1).varint(applied.version());
    } else if (result instanceof ConditionFailed failed) {
      out.u8(2).varint(failed.index()).varint(failed.foundVersion());
    } else if (result instanceof Counted counted) {
      out.u8(3).varint(counted.version()).varint(counted.values().size());
      counted.values().forEach(out::u64);
    } else if (result instanceof Rejected rejected) {
      out.u8(4).varint(rejected.index()).u8(rejected.fault().code());
    } else {
      throw new IllegalStateException("not a result to remember: " + result);
    }
  }

  public static CommandResult readOutcome(ByteReader in) {
    return readOutcome(in.u8(), in);
  }

  private static CommandResult readOutcome(int kind, ByteReader in) {
    return switch (kind) {
      case 1 -> new Applied(in.varint());
      case 2 -> new ConditionFailed(readIndex(in), in.varint());
      case 3 -> new Counted(in.varint(), in.list(Long.BYTES, ByteReader::u64));
      case 4 -> new Rejected(readIndex(in), readFault(in));
      default -> throw in.corrupt("unknown kind of result " + kind);
    };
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

  private static int readIndex(ByteReader in) {
    long index = in.varint();
    if (index > Integer.MAX_VALUE) {
      throw in.corrupt("condition " + index);
    }
    return (int) index;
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

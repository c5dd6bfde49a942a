package io.silkkv.raftsm.command;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.TransactionStep.Settle;
import java.util.List;

/**
 * The bytes of a {@link TransactionStep}, in a log entry and between nodes.
 *
 * <pre>
 * step    = 1:u8 attempt spans part:u8 counters:u64 keys          (prepare)
 *         | 2:u8 attempt part:u8 key                              (inquire)
 *         | 3:u8 attempt key count:varint counter:u64*            (commit)
 *         | 4:u8 attempt key                                      (abort)
 *         | 5:u8 attempt key outcome                              (abort; {@link ResultCodec})
 *         | 6:u8 count:varint attempt* key                        (forget)
 *         | 7:u8 the fields of 1                                  (budgeted prepare; level 7)
 *         | 8:u8 the fields of 1                                  (deciding prepare; level 7)
 *         | 9:u8 kind:u8 (1, 7 or 8) attempt bounds part:varint counters:u64 keys
 *           part-count:varint  placed:u8 [count:varint place:varint*]
 *                                                                 (prepare; level 9, as all below)
 *         | 10:u8 attempt part:varint key                         (inquire)
 *         | 11:u8 the fields of 3                                 (awaited commit)
 *         | 12:u8 count:varint (attempt key versions)*            (settle; {@link Versions})
 * attempt = coordinator:u64  number:varint  nonce:u64
 * spans   = count:varint  (key key)*                  (first and last; an empty last is the first)
 * bounds  = count:varint  (0:u8 key key | 1:u8 interval)*    (spans that may end before a key)
 * keys    = count:varint  key*
 * </pre>
 */
public final class StepCodec {
  private static final int SMALLEST_ATTEMPT_BYTES = 17;
  private static final int SMALLEST_KEY_BYTES = 1;
  private static final int USUAL_BYTES = 128;

  private StepCodec() {}

  /** Whether bytes that begin so are no prepare; see {@link Command#finishes}. */
  public static boolean finishes(byte first) {
    return first != 1 && first != 7 && first != 8 && first != 9;
  }

  public static byte[] encode(TransactionStep step) {
    ByteWriter out = new ByteWriter(USUAL_BYTES);
    switch (step) {
      case Prepare prepare -> writePrepare(prepare, out);
      case Inquire inquire -> {
        // Below 64, a varint is one byte.
        write(inquire.attempt(), out.u8(step.needsOneKeySpace() ? 10 : 2));
        out.varint(inquire.part()).bytes(step.key());
      }
      case Settle settle -> {
        out.u8(12).varint(settle.calls().size());
        for (Settle.Call call : settle.calls()) {
          call.versions().encode(write(call.attempt(), out).bytes(call.home()));
        }
      }
      case Commit commit -> {
        write(commit.attempt(), out.u8(commit.awaited() ? 11 : 3));
        out.bytes(step.key()).varint(commit.counters().size());
        commit.counters().forEach(out::u64);
      }
      case Abort abort -> {
        CommandResult outcome = abort.outcome();
        write(abort.attempt(), out.u8(outcome == null ? 4 : 5)).bytes(step.key());
        if (outcome != null) {
          ResultCodec.writeOutcome(outcome, out);
        }
      }
      case Forget forget -> {
        List<TransactionAttempt> attempts = forget.attempts();
        out.u8(6).varint(attempts.size());
        attempts.forEach(attempt -> write(attempt, out));
        out.bytes(step.key());
      }
    }
    return out.finish();
  }

  private static void writePrepare(Prepare prepare, ByteWriter out) {
    int kind =
        switch (prepare.mode()) {
          case CAPPED -> 1;
          case BUDGETED -> 7;
          case DECIDING -> 8;
        };
    if (!prepare.needsOneKeySpace()) {
      writeSpans(prepare.spans(), write(prepare.attempt(), out.u8(kind)));
      writeKeys(prepare.reads(), out.u8(prepare.part()).u64(prepare.counters()));
      return;
    }
    writeBounds(prepare.spans(), write(prepare.attempt(), out.u8(9).u8(kind)));
    writeKeys(prepare.reads(), out.varint(prepare.part()).u64(prepare.counters()));
    out.varint(prepare.partCount());
    List<Integer> places = prepare.places();
    out.u8(places == null ? 0 : 1);
    if (places != null) {
      out.varint(places.size());
      places.forEach(out::varint);
    }
  }

  /**
   * Slices of the result are views of the array.
   *
   * @throws EntryFormatException when the bytes are no step
   */
  public static TransactionStep decode(byte[] bytes) {
    ByteReader in = new ByteReader("step of a transaction", bytes, bytes.length);
    TransactionStep step = read(in);
    in.end();
    return step;
  }

  static TransactionStep read(ByteReader in) {
    int kind = in.u8();
    try {
      return switch (kind) {
        case 1, 7, 8 -> readPrepare(in, mode(kind, in));
        case 2 -> new Inquire(readAttempt(in), in.varint(Long.SIZE - 1), in.bytes());
        case 3, 11 ->
            new Commit(
                readAttempt(in), in.bytes(), in.list(Long.BYTES, ByteReader::u64), kind == 11);
        case 4 -> new Abort(readAttempt(in), in.bytes(), null);
        case 5 -> new Abort(readAttempt(in), in.bytes(), ResultCodec.readOutcome(in));
        case 6 -> new Forget(in.list(SMALLEST_ATTEMPT_BYTES, StepCodec::readAttempt), in.bytes());
        case 9 -> readWholePrepare(in, mode(in.u8(), in));
        case 10 -> new Inquire(readAttempt(in), readIndex(in), in.bytes());
        case 12 -> new Settle(in.list(SMALLEST_ATTEMPT_BYTES, StepCodec::readCall));
        default -> throw in.corrupt("unknown kind of step " + kind);
      };
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }

  private static Prepare readPrepare(ByteReader in, Prepare.Mode mode) {
    return new Prepare(readAttempt(in), readSpans(in), in.u8(), in.u64(), readKeys(in), mode);
  }

  private static Prepare readWholePrepare(ByteReader in, Prepare.Mode mode) {
    return new Prepare(
        readAttempt(in),
        readBounds(in),
        readIndex(in),
        in.u64(),
        readKeys(in),
        mode,
        readIndex(in),
        in.u8() == 0 ? null : in.list(1, StepCodec::readIndex));
  }

  private static Prepare.Mode mode(int kind, ByteReader in) {
    return switch (kind) {
      case 1 -> Prepare.Mode.CAPPED;
      case 7 -> Prepare.Mode.BUDGETED;
      case 8 -> Prepare.Mode.DECIDING;
      default -> throw in.corrupt("unknown kind of prepare " + kind);
    };
  }

  private static Settle.Call readCall(ByteReader in) {
    return new Settle.Call(readAttempt(in), in.bytes(), Versions.decode(in));
  }

  public static int readIndex(ByteReader in) {
    return in.varint(Integer.MAX_VALUE);
  }

  @CanIgnoreReturnValue
  public static ByteWriter write(TransactionAttempt attempt, ByteWriter out) {
    return out.u64(attempt.coordinator()).varint(attempt.number()).u64(attempt.nonce());
  }

  public static TransactionAttempt readAttempt(ByteReader in) {
    return new TransactionAttempt(in.u64(), in.varint(), in.u64());
  }

  public static void writeSpans(List<PartSpan> spans, ByteWriter out) {
    out.varint(spans.size());
    spans.forEach(span -> writeSpan(span, out));
  }

  private static void writeSpan(PartSpan span, ByteWriter out) {
    out.bytes(span.first()).bytes(span.first().equals(span.last()) ? Slice.EMPTY : span.last());
  }

  public static List<PartSpan> readSpans(ByteReader in) {
    return in.list(2 * SMALLEST_KEY_BYTES, StepCodec::readSpan);
  }

  private static PartSpan readSpan(ByteReader in) {
    Slice first = in.bytes();
    Slice last = in.bytes();
    return new PartSpan(first, last.isEmpty() ? first : last);
  }

  /** Whether {@link #writeSpans} and a bit for each part can describe an attempt. */
  public static boolean fitsMask(List<PartSpan> spans, int partCount) {
    return spans.size() == partCount
        && partCount <= Long.SIZE
        && spans.stream().noneMatch(PartSpan::endsBefore);
  }

  public static void writeBounds(List<PartSpan> spans, ByteWriter out) {
    out.varint(spans.size());
    spans.forEach(span -> writeBound(span, out));
  }

  public static void writeBound(PartSpan span, ByteWriter out) {
    if (span.endsBefore()) {
      new KeyInterval(span.first(), span.last()).encode(out.u8(1));
    } else {
      writeSpan(span, out.u8(0));
    }
  }

  public static List<PartSpan> readBounds(ByteReader in) {
    return in.list(2 * SMALLEST_KEY_BYTES, StepCodec::readBound);
  }

  public static PartSpan readBound(ByteReader in) {
    return in.u8() == 0 ? readSpan(in) : new PartSpan(in.bytes(), KeyInterval.readEnd(in), true);
  }

  public static void writeKeys(List<Slice> keys, ByteWriter out) {
    out.varint(keys.size());
    keys.forEach(out::bytes);
  }

  public static List<Slice> readKeys(ByteReader in) {
    return in.list(SMALLEST_KEY_BYTES, ByteReader::bytes);
  }
}

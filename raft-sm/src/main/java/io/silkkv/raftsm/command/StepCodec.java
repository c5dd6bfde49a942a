package io.silkkv.raftsm.command;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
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
 * attempt = coordinator:u64  number:varint  nonce:u64
 * spans   = count:varint  (key key)*                  (first and last; an empty last is the first)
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
    return first != 1 && first != 7 && first != 8;
  }

  public static byte[] encode(TransactionStep step) {
    ByteWriter out = new ByteWriter(USUAL_BYTES);
    if (step instanceof Prepare prepare) {
      int kind =
          switch (prepare.mode()) {
            case CAPPED -> 1;
            case BUDGETED -> 7;
            case DECIDING -> 8;
          };
      writeSpans(prepare.spans(), write(prepare.attempt(), out.u8(kind)));
      writeKeys(prepare.reads(), out.u8(prepare.part()).u64(prepare.counters()));
    } else if (step instanceof Inquire inquire) {
      write(inquire.attempt(), out.u8(2)).u8(inquire.part()).bytes(step.key());
    } else if (step instanceof Commit commit) {
      write(commit.attempt(), out.u8(3)).bytes(step.key()).varint(commit.counters().size());
      commit.counters().forEach(out::u64);
    } else if (step instanceof Abort abort) {
      CommandResult outcome = abort.outcome();
      write(abort.attempt(), out.u8(outcome == null ? 4 : 5)).bytes(step.key());
      if (outcome != null) {
        ResultCodec.writeOutcome(outcome, out);
      }
    } else {
      List<Attempt> attempts = ((Forget) step).attempts();
      out.u8(6).varint(attempts.size());
      attempts.forEach(attempt -> write(attempt, out));
      out.bytes(step.key());
    }
    return out.finish();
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
        case 1 -> readPrepare(in, Prepare.Mode.CAPPED);
        case 2 -> new Inquire(readAttempt(in), in.u8(), in.bytes());
        case 3 -> new Commit(readAttempt(in), in.bytes(), in.list(Long.BYTES, ByteReader::u64));
        case 4 -> new Abort(readAttempt(in), in.bytes(), null);
        case 5 -> new Abort(readAttempt(in), in.bytes(), ResultCodec.readOutcome(in));
        case 6 -> new Forget(in.list(SMALLEST_ATTEMPT_BYTES, StepCodec::readAttempt), in.bytes());
        case 7 -> readPrepare(in, Prepare.Mode.BUDGETED);
        case 8 -> readPrepare(in, Prepare.Mode.DECIDING);
        default -> throw in.corrupt("unknown kind of step " + kind);
      };
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
  }

  private static Prepare readPrepare(ByteReader in, Prepare.Mode mode) {
    return new Prepare(readAttempt(in), readSpans(in), in.u8(), in.u64(), readKeys(in), mode);
  }

  @CanIgnoreReturnValue
  public static ByteWriter write(Attempt attempt, ByteWriter out) {
    return out.u64(attempt.coordinator()).varint(attempt.number()).u64(attempt.nonce());
  }

  public static Attempt readAttempt(ByteReader in) {
    return new Attempt(in.u64(), in.varint(), in.u64());
  }

  public static void writeSpans(List<Span> spans, ByteWriter out) {
    out.varint(spans.size());
    for (Span span : spans) {
      out.bytes(span.first()).bytes(span.first().equals(span.last()) ? Slice.EMPTY : span.last());
    }
  }

  public static List<Span> readSpans(ByteReader in) {
    return in.list(2 * SMALLEST_KEY_BYTES, StepCodec::readSpan);
  }

  private static Span readSpan(ByteReader in) {
    Slice first = in.bytes();
    Slice last = in.bytes();
    return new Span(first, last.isEmpty() ? first : last);
  }

  public static void writeKeys(List<Slice> keys, ByteWriter out) {
    out.varint(keys.size());
    keys.forEach(out::bytes);
  }

  public static List<Slice> readKeys(ByteReader in) {
    return in.list(SMALLEST_KEY_BYTES, ByteReader::bytes);
  }
}

package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.LeaderCheck.Question;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The messages of the {@link LeaderCheck}. Numbers are big-endian.
 *
 * <pre>
 * message = count:i32 (group:16 term:i64){count} addressee:utf8
 * answer  = a bit for each question, set for "yes", as in {@link BitSet#toByteArray}
 * </pre>
 */
final class LeaderCheckCodec {
  private static final int QUESTION_BYTES = 3 * Long.BYTES;

  private LeaderCheckCodec() {}

  static byte[] message(String addressee, List<Question> questions) {
    byte[] name = addressee.getBytes(StandardCharsets.UTF_8);
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + questions.size() * QUESTION_BYTES + name.length)
            .putInt(questions.size());
    for (Question question : questions) {
      out.putLong(question.group().getMostSignificantBits())
          .putLong(question.group().getLeastSignificantBits())
          .putLong(question.term());
    }
    return out.put(name).array();
  }

  /** A node that has taken over another's address affirms nothing in its name. */
  static byte[] answer(String self, ByteBuffer in, Predicate<Question> affirms) {
    BitSet affirmed = new BitSet();
    for (int i = 0, count = in.getInt(); i < count; i++) {
      affirmed.set(
          i, affirms.test(new Question(new UUID(in.getLong(), in.getLong()), in.getLong())));
    }
    String addressee = StandardCharsets.UTF_8.decode(in).toString();
    return addressee.equals(self) ? affirmed.toByteArray() : new byte[0];
  }
}

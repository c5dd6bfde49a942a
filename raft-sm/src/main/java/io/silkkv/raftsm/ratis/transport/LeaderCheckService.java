package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.consensus.LeaderCheck;
import io.silkkv.raftsm.consensus.LeaderCheck.Question;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Answers the {@link LeaderCheck} of other nodes, on the event loop. It is one stream on the Raft
 * port, with an answer for each message. Numbers are big-endian.
 *
 * <pre>
 * message = count:i32 (group:16 term:i64){count} addressee:utf8
 * answer  = a bit for each question, set for "yes", as in {@link BitSet#toByteArray}
 * </pre>
 *
 * @param self this node's peer id
 * @param affirms must not block
 */
record LeaderCheckService(String self, Predicate<Question> affirms)
    implements ServerCallHandler<byte[], byte[]> {
  static final String SERVICE = "silkkv.raft.RollCall";
  static final MethodDescriptor<byte[], byte[]> ASK =
      TakeoverCheckCalls.method(SERVICE, "Ask", MethodDescriptor.MethodType.BIDI_STREAMING);

  private static final int QUESTION_BYTES = 3 * Long.BYTES;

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
  byte[] answer(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message);
    BitSet affirmed = new BitSet();
    for (int i = 0, count = in.getInt(); i < count; i++) {
      affirmed.set(
          i, affirms.test(new Question(new UUID(in.getLong(), in.getLong()), in.getLong())));
    }
    String addressee = new String(message, in.position(), in.remaining(), StandardCharsets.UTF_8);
    return addressee.equals(self) ? affirmed.toByteArray() : new byte[0];
  }

  ServerServiceDefinition definition() {
    return ServerServiceDefinition.builder(SERVICE).addMethod(ASK, this).build();
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] message) {
        call.sendMessage(answer(message));
      }

      @Override
      public void onHalfClose() {
        call.close(Status.OK, new Metadata());
      }
    };
  }
}

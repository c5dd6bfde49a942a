package io.silkkv.raftsm.ratis.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/**
 * The calls of {@link TakeoverChecks} on the Raft port. A "no" is an error status, as is the answer
 * of a release without these calls. Numbers are big-endian.
 *
 * <pre>
 * Trial   question(bytes, limit in ms)     -> the time needed, in ms:i64
 * Support question(last term, last index)  -> nothing
 * Carry   any bytes                        -> nothing
 *
 * question(a, b) = group:16 a:i64 b:i64 peer:utf8
 * </pre>
 *
 * The peer is the addressee.
 */
final class TakeoverCheckCalls {
  static final String SERVICE = "silkkv.raft.Trials";
  static final MethodDescriptor<byte[], byte[]> CHECK = method("Trial");
  static final MethodDescriptor<byte[], byte[]> SUPPORT = method("Support");
  static final MethodDescriptor<byte[], byte[]> CARRY = method("Carry");

  private TakeoverCheckCalls() {}

  record Question(RaftGroupId group, long first, long second, RaftPeerId peer) {
    private static final int FIXED_BYTES = 4 * Long.BYTES;

    static Question of(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return new Question(
          RaftGroupId.valueOf(new UUID(in.getLong(), in.getLong())),
          in.getLong(),
          in.getLong(),
          RaftPeerId.valueOf(StandardCharsets.UTF_8.decode(in).toString()));
    }

    byte[] bytes() {
      byte[] name = peer.toByteString().toByteArray();
      return ByteBuffer.allocate(FIXED_BYTES + name.length)
          .put(group.toByteString().toByteArray())
          .putLong(first)
          .putLong(second)
          .put(name)
          .array();
    }
  }

  /** Blocks, and throws gRPC's exception for a "no". */
  static byte[] call(
      Channel peer, MethodDescriptor<byte[], byte[]> method, byte[] request, Duration limit) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(limit.toNanos(), TimeUnit.NANOSECONDS);
    return ClientCalls.blockingUnaryCall(peer, method, options, request);
  }

  private static MethodDescriptor<byte[], byte[]> method(String name) {
    return method(SERVICE, name, MethodDescriptor.MethodType.UNARY);
  }

  /** A method whose messages are plain bytes. */
  static MethodDescriptor<byte[], byte[]> method(
      String service, String name, MethodDescriptor.MethodType type) {
    return MethodDescriptor.newBuilder(new Unchanged(), new Unchanged())
        .setType(type)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
        .build();
  }

  private static final class Unchanged implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

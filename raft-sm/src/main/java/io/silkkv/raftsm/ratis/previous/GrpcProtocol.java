package io.silkkv.raftsm.ratis.previous;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.silkkv.raftsm.ratis.net.Greeting;
import io.silkkv.raftsm.ratis.net.Method;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/** How methods, greetings and refusals look in gRPC. The bodies are those of the frames. */
final class GrpcProtocol {
  private static final String RATIS = "ratis.grpc.RaftServerProtocolService/";

  /** 0.6.0 has no pulse, but its answer that it has none is a sign of life. */
  static final Map<Method, MethodDescriptor<byte[], byte[]>> METHODS =
      Map.of(
          Method.APPEND, method(RATIS + "appendEntries", MethodType.BIDI_STREAMING),
          Method.OFFER, method(RATIS + "installSnapshot", MethodType.BIDI_STREAMING),
          Method.VOTE, method(RATIS + "requestVote", MethodType.UNARY),
          Method.CAMPAIGN, method(RATIS + "startLeaderElection", MethodType.UNARY),
          Method.LEADER_CHECK, method("silkkv.raft.RollCall/Ask", MethodType.BIDI_STREAMING),
          Method.BEAT, method("silkkv.raft.Pulse/Beat", MethodType.UNARY),
          Method.TAKEOVER_CHECK, method("silkkv.raft.Trials/Trial", MethodType.UNARY),
          Method.SUPPORT, method("silkkv.raft.Trials/Support", MethodType.UNARY),
          Method.CARRY, method("silkkv.raft.Trials/Carry", MethodType.UNARY));

  private static final Metadata.Key<String> INCARNATION =
      Metadata.Key.of("silkkv-founding", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> PROMISE_MILLIS =
      Metadata.Key.of("silkkv-promise-millis", Metadata.ASCII_STRING_MARSHALLER);

  private GrpcProtocol() {}

  /** Each call and its answer have the greeting in their headers. */
  static Metadata headers(Greeting greeting) {
    Metadata headers = new Metadata();
    if (greeting.incarnation() != null) {
      headers.put(INCARNATION, greeting.incarnation());
    }
    headers.put(PROMISE_MILLIS, Long.toString(greeting.promiseMillis()));
    return headers;
  }

  static Greeting greeting(Metadata headers) {
    String millis = Objects.requireNonNullElse(headers.get(PROMISE_MILLIS), "0");
    return new Greeting("", headers.get(INCARNATION), Long.parseLong(millis));
  }

  static Status status(Refusal refusal) {
    return Status.UNAVAILABLE.withDescription(refusal.reason());
  }

  /** Ratis also sends a serialized exception, which is never read. */
  static Refusal refusal(Status status) {
    String reason = Objects.requireNonNullElse(status.getDescription(), "the stream has ended");
    if (status.getCode() == Status.Code.UNIMPLEMENTED) {
      return new Refusal(Refusal.Kind.UNKNOWN_METHOD, reason);
    }
    boolean stranger = reason.startsWith(Refusal.THIS_IS_PEER);
    return new Refusal(stranger ? Refusal.Kind.STRANGER : Refusal.Kind.PLAIN, reason);
  }

  private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
    return MethodDescriptor.newBuilder(new Unchanged(), new Unchanged())
        .setType(type)
        .setFullMethodName(name)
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

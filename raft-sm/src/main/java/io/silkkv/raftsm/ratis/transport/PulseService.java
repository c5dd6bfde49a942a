package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.pulse.PulseLinks.Beat;
import io.silkkv.raftsm.pulse.PulseLinks.Echo;
import io.silkkv.raftsm.pulse.Vacancy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Answers the pulse of other nodes, on the event loop. It is one stream on the Raft port, with an
 * echo for each beat. Numbers are big-endian.
 *
 * <pre>
 * beat    = addressee:name sender:name knownReport:i64 count:i32 vacancy{count}
 * vacancy = group:16 term:i64 lastTerm:i64 lastIndex:i64
 * name    = length:i32 utf8
 * echo    = flags:i8 wallMillis:i64 reportVersion:i64 report     flags: 1 busy, 2 with a report
 * </pre>
 *
 * @param self this node's peer id
 * @param pulse must not block
 */
record PulseService(String self, Function<Beat, Echo> pulse)
    implements ServerCallHandler<byte[], byte[]> {
  static final String SERVICE = "silkkv.raft.Pulse";

  static final MethodDescriptor<byte[], byte[]> BEAT =
      TakeoverCheckCalls.method(SERVICE, "Beat", MethodDescriptor.MethodType.BIDI_STREAMING);

  private static final int VACANCY_BYTES = 5 * Long.BYTES;
  private static final int ECHO_HEADER_BYTES = 1 + 2 * Long.BYTES;
  private static final int BUSY = 1;
  private static final int REPORT = 2;

  static byte[] encode(String addressee, Beat beat) {
    byte[] to = addressee.getBytes(StandardCharsets.UTF_8);
    byte[] from = beat.from().getBytes(StandardCharsets.UTF_8);
    int fixed = 3 * Integer.BYTES + Long.BYTES + to.length + from.length;
    ByteBuffer out = ByteBuffer.allocate(fixed + beat.vacancies().size() * VACANCY_BYTES);
    out.putInt(to.length).put(to).putInt(from.length).put(from);
    out.putLong(beat.knownReport()).putInt(beat.vacancies().size());
    for (Vacancy each : beat.vacancies()) {
      out.putLong(each.group().getMostSignificantBits())
          .putLong(each.group().getLeastSignificantBits())
          .putLong(each.term())
          .putLong(each.logEnd().term())
          .putLong(each.logEnd().index());
    }
    return out.array();
  }

  private static Beat readBeat(ByteBuffer in) {
    String from = readName(in);
    long knownReport = in.getLong();
    List<Vacancy> vacancies = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      UUID group = new UUID(in.getLong(), in.getLong());
      vacancies.add(new Vacancy(group, in.getLong(), new Position(in.getLong(), in.getLong())));
    }
    return new Beat(from, knownReport, vacancies);
  }

  private static String readName(ByteBuffer in) {
    int length = in.getInt();
    ByteBuffer name = in.slice(in.position(), length);
    in.position(in.position() + length);
    return StandardCharsets.UTF_8.decode(name).toString();
  }

  private static byte[] encode(Echo echo) {
    byte[] report = echo.report();
    return ByteBuffer.allocate(ECHO_HEADER_BYTES + (report == null ? 0 : report.length))
        .put((byte) ((echo.busy() ? BUSY : 0) | (report == null ? 0 : REPORT)))
        .putLong(echo.wallMillis())
        .putLong(echo.reportVersion())
        .put(report == null ? new byte[0] : report)
        .array();
  }

  static Echo readEcho(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message);
    int flags = in.get();
    return new Echo(
        (flags & BUSY) != 0,
        in.getLong(),
        in.getLong(),
        (flags & REPORT) == 0
            ? null
            : Arrays.copyOfRange(message, ECHO_HEADER_BYTES, message.length));
  }

  ServerServiceDefinition definition() {
    return ServerServiceDefinition.builder(SERVICE).addMethod(BEAT, this).build();
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      /** Confined to the call's callbacks, which do not overlap. */
      private boolean closed;

      @Override
      public void onMessage(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message);
        String addressee = readName(in);
        if (!addressee.equals(self)) {
          // A node that has taken over another's address is no sign of that one's life.
          close(
              Status.UNAVAILABLE.withDescription(WrongPeer.REFUSAL + self + ", not " + addressee));
        } else if (!closed) {
          call.sendMessage(encode(pulse.apply(readBeat(in))));
        }
      }

      @Override
      public void onHalfClose() {
        close(Status.OK);
      }

      private void close(Status status) {
        if (!closed) {
          closed = true;
          call.close(status, new Metadata());
        }
      }
    };
  }
}

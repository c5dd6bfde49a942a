package io.silkkv.raftsm.ratis.transport;

import io.silkkv.raftsm.group.Position;
import io.silkkv.raftsm.pulse.PulseLinks.Beat;
import io.silkkv.raftsm.pulse.PulseLinks.Echo;
import io.silkkv.raftsm.pulse.Vacancy;
import io.silkkv.raftsm.ratis.net.Refusal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * The messages of the pulse: an echo answers each beat. Numbers are big-endian.
 *
 * <pre>
 * beat    = addressee:name sender:name knownReport:i64 count:i32 vacancy{count}
 * vacancy = group:16 term:i64 lastTerm:i64 lastIndex:i64
 * name    = length:i32 utf8
 * echo    = flags:i8 wallMillis:i64 reportVersion:i64 report     flags: 1 busy, 2 with a report
 * </pre>
 */
final class PulseCodec {
  private static final int VACANCY_BYTES = 5 * Long.BYTES;
  private static final int ECHO_HEADER_BYTES = 1 + 2 * Long.BYTES;
  private static final int BUSY = 1;
  private static final int REPORT = 2;

  private PulseCodec() {}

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

  /** A node that has taken over another's address is no sign of that one's life. */
  static byte[] answer(String self, ByteBuffer beat, Function<Beat, Echo> pulse) throws Refusal {
    String addressee = readName(beat);
    if (!addressee.equals(self)) {
      throw Refusal.wrongPeer(self, addressee);
    }
    return encode(pulse.apply(readBeat(beat)));
  }
}

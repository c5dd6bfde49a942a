package io.silkkv.router;

import io.grpc.Status;
import io.silkkv.router.tls.ClientTls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Describes a failed gRPC call for people. gRPC's own messages are those of Netty. */
public final class CallFailures {
  /** Nothing listens on the port. */
  public static final String REFUSED = "connection refused";

  private static final String CLOSED = "the other side closed the connection";

  /** What the native transport puts before the words of the operating system. */
  private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

  private CallFailures() {}

  /** A clause without the node's address, which the caller knows. */
  public static String describe(Throwable failure) {
    String refusal = ClientTls.refusal(failure);
    if (refusal != null) {
      return refusal;
    }
    Status status = Status.fromThrowable(failure);
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no answer in time";
    }
    if (status.getCause() != null) {
      return ofCause(status.getCause());
    }
    String said = status.getDescription();
    if (said == null) {
      return "gRPC status " + status.getCode();
    }
    if (said.startsWith("Method not found")) {
      return "the call is unknown there: is it a Raft port, or a node of an older release?";
    }
    return said.startsWith("Network closed") ? CLOSED : said;
  }

  private static String ofCause(Throwable cause) {
    if (cause instanceof UnknownHostException) {
      return "unknown host name";
    }
    if (cause instanceof SSLException) {
      return "TLS failed; a Raft port takes nodes only";
    }
    if (cause instanceof ClosedChannelException) {
      return CLOSED;
    }
    if (cause.getCause() != null) {
      return ofCause(cause.getCause());
    }
    String said = cause.getMessage();
    if (said == null) {
      return cause instanceof IOException ? CLOSED : cause.toString();
    }
    if (said.startsWith("First received frame was not SETTINGS")) {
      // It quotes the first bytes in hex. TLS answers plaintext with an alert, 0x15.
      return said.contains(": 1503")
          ? "the node needs TLS"
          : "this is not a node's client port; by default that is two below its HTTP port";
    }
    String words = SYSTEM_CALL.matcher(said).replaceFirst("");
    return cause instanceof ConnectException && words.startsWith("Connection refused")
        ? REFUSED
        : words;
  }
}

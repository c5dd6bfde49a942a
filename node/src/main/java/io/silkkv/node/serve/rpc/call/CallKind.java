package io.silkkv.node.serve.rpc.call;

import io.silkkv.node.net.request.RequestClass;
import io.silkkv.v1.StreamCall;
import java.util.Locale;

/** The label of a call in metrics and the slow log: its request class, or what became of it. */
public enum CallKind {
  SHORT_WRITE,
  LONG_WRITE,
  SHORT_READ,
  LONG_READ,
  DISK_READ,
  /** Many keys, whatever their classes. */
  BATCH_READ,
  /** Another node did the work. Only the slow log says so. */
  FORWARDED,
  /**
   * It failed before its deadline. Most do so at once, and would hide the others of their class.
   */
  REFUSED_READ,
  REFUSED_WRITE;

  public static CallKind refused(StreamCall call) {
    return StreamCalls.isWrite(call) ? REFUSED_WRITE : REFUSED_READ;
  }

  public boolean isWrite() {
    return this == SHORT_WRITE || this == LONG_WRITE || this == REFUSED_WRITE;
  }

  public boolean isRefusal() {
    return this == REFUSED_READ || this == REFUSED_WRITE;
  }

  /** What a call is taken for until it proves to be something else. */
  static CallKind first(StreamCall call) {
    return switch (call.getCallCase()) {
      case WRITE, COMMIT, PART -> SHORT_WRITE;
      case BATCH_GET, SNAPSHOT_GET -> BATCH_READ;
      case SCAN, ESTIMATE -> DISK_READ;
      case GET, READ_INDEX, OPEN_VIEW, PIN, RELEASE_VIEW, CALL_NOT_SET -> SHORT_READ;
    };
  }

  /** The class in metrics. That of a forwarded call is what its request suggests. */
  public static CallKind of(PendingCall call) {
    CallKind kind = call.kind();
    return kind == FORWARDED ? first(call.call()) : kind;
  }

  public static CallKind of(RequestClass kind) {
    return switch (kind) {
      case SHORT_WRITE -> SHORT_WRITE;
      case LONG_WRITE -> LONG_WRITE;
      case SHORT_READ -> SHORT_READ;
      case LONG_READ -> LONG_READ;
      case DISK_READ -> DISK_READ;
    };
  }

  /** The name in metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

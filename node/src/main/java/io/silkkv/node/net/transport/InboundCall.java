package io.silkkv.node.net.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.silkkv.node.net.admission.Account;
import io.silkkv.node.net.admission.MemoryPool;
import io.silkkv.router.KvErrors;
import io.silkkv.router.Limits;
import io.silkkv.router.TrafficClass;
import io.silkkv.v1.Applied;
import io.silkkv.v1.ErrorDetail;
import io.silkkv.v1.Reason;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of one gRPC call. It follows the framing, so that a message is reserved as a
 * whole when its length arrives: one that has begun can be finished.
 *
 * <pre>
 * data    = message*
 * message = compressed:u8 length:u32 byte{length}
 * </pre>
 *
 * <p>The event loop receives; the thread that serves the call decodes.
 */
public final class InboundCall {
  /** What gRPC and the service keep for an open call. */
  static final long OPEN_BYTES = 6 << 10;

  /** The heap of the objects around a buffered frame. */
  static final int FRAME_BYTES = 256;

  /** A message's flag and length. */
  private static final int PREFIX_BYTES = 5;

  private static final Context.Key<InboundCall> CURRENT = Context.key("silkkv-inbound-call");

  /** W3C Trace Context: version, trace id, parent id and flags, with hyphens between them. */
  private static final Metadata.Key<String> TRACE_PARENT =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

  /** Carries the call from the context that opens it into the one that gRPC serves it in. */
  static final ServerStreamTracer.Factory INTO_CONTEXT =
      new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          InboundCall call = current();
          call.asksReceiving = headers.containsKey(TrafficClass.TELL_RECEIVING);
          call.traceParent = headers.get(TRACE_PARENT);
          return new ServerStreamTracer() {
            @Override
            public Context filterContext(Context context) {
              return context.withValue(CURRENT, call);
            }
          };
        }
      };

  private final ClientConnection connection;
  private final Account.Reservation itself;

  /** Of the messages that are not handed to the service yet, oldest first. */
  private final Queue<Account.Reservation> messages = new ConcurrentLinkedQueue<>();

  // The message that arrives; confined to the event loop, as are the two fields behind them.
  private Account.@Nullable Reservation arriving;
  private int prefixRead;
  private int missing;
  private int framesReserved;

  private boolean anyComplete;
  private Account.@Nullable Reservation oldestAtLastRound;

  /** Of the message that is decoded; set by the serving thread, closed by either. */
  private volatile Account.@Nullable Reservation decoded;

  // Set while the call opens.
  private volatile boolean asksReceiving;
  private volatile @Nullable String traceParent;
  private volatile @Nullable ReceivingTime receiving;

  /** Confined to the serving thread. */
  private @Nullable ErrorDetail refusal;

  /** Confined to the serving thread, too. */
  private @Nullable Status unreadable;

  InboundCall(ClientConnection connection) {
    this.connection = connection;
    this.itself = connection.receive().open();
  }

  /** The call that this thread serves. */
  public static InboundCall current() {
    return Objects.requireNonNull(CURRENT.get(), "not inside a call of the client port");
  }

  /** Pays for the requests and replies of the call's connection. */
  public Account account() {
    return connection.calls();
  }

  /** How long the latest message may have waited in the socket. */
  public long socketNanos() {
    return connection.socketWait().nanos();
  }

  /** Whether more bytes may wait behind the latest message. Only for the event loop. */
  public boolean hasBacklog() {
    return connection.socketWait().mayHaveBacklog();
  }

  /** Of the trace that the call belongs to; empty if it names none. */
  public String traceId() {
    String header = traceParent;
    String[] parts = header == null ? new String[0] : header.split("-", 3);
    return parts.length == 3 ? parts[1] : "";
  }

  /** Whether the connection is being closed for want of memory. */
  public boolean isEvicted() {
    return connection.isEvicted();
  }

  /**
   * Why the latest message was not decoded; null when it was. Of a refused message of {@code
   * Kv.Stream} the service gets the call ids alone.
   */
  public @Nullable ErrorDetail refusal() {
    return refusal;
  }

  /** Whether the client expects messages without replies. */
  public boolean takesKeepalives() {
    return asksReceiving;
  }

  /** If the client has asked for it, tells on the event loop how long its messages take to come. */
  public void tellReceiving(LongSupplier nanoTime, IntConsumer millis) {
    if (asksReceiving) {
      receiving = new ReceivingTime(nanoTime, millis);
    }
  }

  ClientConnection connection() {
    return connection;
  }

  Context context() {
    return Context.current().withValue(CURRENT, this);
  }

  /** Reserves for the call itself; false when it must be refused. */
  boolean open() {
    return itself.tryAdd(OPEN_BYTES);
  }

  /** Reserves for a frame, without consuming it; false when the call must be ended. */
  boolean receive(ByteBuf frame) {
    int at = frame.readerIndex();
    while (at < frame.writerIndex()) {
      if (arriving == null) {
        arriving = connection.receive().open();
        messages.add(arriving);
        prefixRead = 0;
      }
      if (prefixRead < PREFIX_BYTES) {
        // The flag is shifted out again.
        missing = missing << Byte.SIZE | frame.getUnsignedByte(at++);
        if (++prefixRead == PREFIX_BYTES && !reserveMessage(arriving)) {
          return false;
        }
      } else {
        if (--framesReserved < 0 && !arriving.tryAdd(FRAME_BYTES)) {
          return false;
        }
        int taken = Math.min(missing, frame.writerIndex() - at);
        at += taken;
        missing -= taken;
      }
      if (prefixRead == PREFIX_BYTES && missing == 0) {
        arriving = null;
        anyComplete = true;
      }
    }
    ReceivingTime time = receiving;
    if (time != null) {
      time.frame(arriving != null);
    }
    return true;
  }

  private boolean reserveMessage(Account.Reservation message) {
    // gRPC ends the call when it comes to a longer one, and says why.
    missing = (int) Math.min(Integer.toUnsignedLong(missing), Limits.MESSAGE_BYTES);
    // Frames usually have 16 KiB.
    framesReserved = 2 + missing / (8 << 10);
    return message.tryAdd(missing + (long) framesReserved * FRAME_BYTES);
  }

  /** The end of a call for which nothing more can be received. */
  ErrorDetail overloaded() {
    return connection.receive().pool().overloaded().toBuilder()
        .setApplied(anyComplete ? Applied.MAYBE : Applied.NEVER)
        .build();
  }

  /** Reserves heap to decode the oldest message; if it cannot, {@link #refusal} says why. */
  boolean reserveDecoded(long bytes) {
    MemoryPool pool = account().pool();
    Account.Reservation memory = decoded;
    if (memory == null) {
      memory = account().open();
      decoded = memory;
    }
    if (bytes > pool.largest()) {
      refusal =
          KvErrors.refused(
              Reason.BATCH_TOO_LARGE,
              "the message has too many items to be decoded within " + pool + ": split it");
    } else if (!memory.tryAdd(bytes)) {
      refusal = pool.overloaded();
    }
    return refusal == null;
  }

  /** Another message is about to be decoded. */
  void beginDecoding() {
    refusal = null;
  }

  /** The latest message cannot be decoded with any amount of memory. */
  void failDecoding(Status why) {
    unreadable = why;
  }

  /** How the call must end after such a message; null while there was none. */
  @Nullable Status unreadable() {
    return unreadable;
  }

  /** The oldest message goes to the service, which reserves what it keeps of it. */
  void handOver() {
    release(messages.poll());
    release(decoded);
    decoded = null;
  }

  /** Whether one message was the oldest for the whole round that ends. */
  boolean endRound() {
    Account.Reservation before = oldestAtLastRound;
    oldestAtLastRound = messages.peek();
    return before != null && before.equals(oldestAtLastRound);
  }

  /** The HTTP/2 stream has ended. */
  void close() {
    itself.close();
    messages.forEach(Account.Reservation::close);
    release(decoded);
  }

  private static void release(Account.@Nullable Reservation memory) {
    if (memory != null) {
      memory.close();
    }
  }
}

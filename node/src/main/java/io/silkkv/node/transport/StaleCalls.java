package io.silkkv.node.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.silkkv.router.ShardMap;
import io.silkkv.v1.Mutation;
import io.silkkv.v1.ReadMode;
import io.silkkv.v1.RequestHeader;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamRequest;
import io.silkkv.v1.WriteRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the messages of one {@code Kv.Stream} that have waited too long in the socket, without
 * decoding them. To decode and answer a call alone costs as much as to serve it in a batch. At that
 * price, a node that gets twice its capacity would read nothing but expired calls.
 *
 * <p>A message goes the usual way if it has any call that others may depend on, or if it is
 * malformed. Confined to the event loop.
 */
public final class StaleCalls {
  /** The flag for compression, and the length. */
  static final int PREFIX_BYTES = 5;

  /** The same in all requests. */
  private static final int HEADER_FIELD = WriteRequest.HEADER_FIELD_NUMBER;

  /**
   * What is read of a call.
   *
   * @param shardId 0 if its caller has no shard map
   */
  public record Call(long id, long shardId, boolean needsLeader, int timeoutMillis) {}

  /** The stream's other end in this node. */
  public interface Session {
    /**
     * Whether a call is to be refused.
     *
     * @param backlog whether newer calls wait behind it in the socket
     */
    boolean isStale(Call call, long waitedNanos, boolean backlog);

    /** Tells the callers that these calls were not served. */
    void refuse(List<Call> calls);
  }

  private final Session session;
  private final SocketWait socket;

  StaleCalls(Session session, SocketWait socket) {
    this.session = session;
    this.socket = socket;
  }

  /** Whether messages have waited long enough to be worth a look. */
  boolean areLikely() {
    return socket.nanos() >= LoopLag.PERIOD_NANOS;
  }

  /**
   * Refuses the stale ones of the messages that lie wholly in a frame. gRPC's own work on a small
   * message is half of its cost.
   *
   * @param first where the first message begins; may lie beyond the frame
   * @return what is left of the frame
   */
  byte[] sift(byte[] frame, int first) {
    var left = new ByteArrayOutputStream(0);
    List<Call> refused = new ArrayList<>();
    int uncopied = 0;
    for (int at = first; at <= frame.length - PREFIX_BYTES; ) {
      int length = ByteBuffer.wrap(frame).getInt(at + 1);
      int body = at + PREFIX_BYTES;
      if (length < 0 || length > frame.length - body) {
        break;
      }
      if (frame[at] == 0 && collect(frame, body, length, refused)) {
        left.write(frame, uncopied, at - uncopied);
        uncopied = body + length;
      }
      at = body + length;
    }
    if (refused.isEmpty()) {
      return frame;
    }
    session.refuse(refused);
    left.write(frame, uncopied, frame.length - uncopied);
    return left.toByteArray();
  }

  /** Whether it has refused this message. */
  boolean refuses(byte[] message, int length) {
    List<Call> refused = new ArrayList<>();
    if (!collect(message, 0, length, refused)) {
      return false;
    }
    session.refuse(refused);
    return true;
  }

  /** Adds a message's calls, if it has some and all are stale. */
  private boolean collect(byte[] bytes, int at, int length, List<Call> found) {
    int before = found.size();
    boolean stale;
    try {
      stale = areStale(CodedInputStream.newInstance(bytes, at, length), found);
    } catch (IOException malformed) {
      stale = false;
    }
    if (!stale) {
      found.subList(before, found.size()).clear();
    }
    return found.size() > before;
  }

  private boolean areStale(CodedInputStream message, List<Call> found) throws IOException {
    for (int calls = 0; !message.isAtEnd(); calls++) {
      if (calls == RequestDecoder.REFUSED_CALLS
          || message.readTag() != nested(StreamRequest.CALLS_FIELD_NUMBER)) {
        return false;
      }
      int outer = message.pushLimit(message.readRawVarint32());
      // Every protobuf library writes fields in the order of their numbers.
      if (message.readTag() != number(StreamCall.CALL_ID_FIELD_NUMBER)) {
        return false;
      }
      Call call = readIfStale(message.readUInt64(), message);
      if (call == null || !message.isAtEnd()) {
        return false;
      }
      found.add(call);
      message.popLimit(outer);
    }
    return true;
  }

  /** Reads the request of a call. */
  private @Nullable Call readIfStale(long id, CodedInputStream call) throws IOException {
    int kind = call.readTag();
    boolean write = kind == nested(StreamCall.WRITE_FIELD_NUMBER);
    if (!write
        && kind != nested(StreamCall.GET_FIELD_NUMBER)
        && kind != nested(StreamCall.BATCH_GET_FIELD_NUMBER)
        && kind != nested(StreamCall.SCAN_FIELD_NUMBER)
        && kind != nested(StreamCall.COMMIT_FIELD_NUMBER)
        && kind != nested(StreamCall.SNAPSHOT_GET_FIELD_NUMBER)) {
      return null;
    }
    int outer = call.pushLimit(call.readRawVarint32());
    if (call.readTag() != nested(HEADER_FIELD)) {
      return null;
    }
    Call read = readHeader(id, call);
    boolean stale =
        read.shardId() != ShardMap.META_SHARD_ID
            && session.isStale(read, socket.nanos(), socket.hasBacklog());
    while (stale && !call.isAtEnd()) {
      int tag = call.readTag();
      if (write && tag == nested(WriteRequest.MUTATIONS_FIELD_NUMBER)) {
        stale = !isTouch(call);
      } else {
        stale = !(write && tag == nested(WriteRequest.CLOSE_SESSION_FIELD_NUMBER));
        call.skipField(tag);
      }
    }
    call.popLimit(outer);
    return stale ? read : null;
  }

  private static Call readHeader(long id, CodedInputStream request) throws IOException {
    int outer = request.pushLimit(request.readRawVarint32());
    long shardId = 0;
    boolean needsLeader = true;
    int timeoutMillis = 0;
    while (!request.isAtEnd()) {
      int tag = request.readTag();
      if (tag == number(RequestHeader.SHARD_ID_FIELD_NUMBER)) {
        shardId = request.readUInt64();
      } else if (tag == number(RequestHeader.TIMEOUT_MILLIS_FIELD_NUMBER)) {
        timeoutMillis = request.readUInt32();
      } else if (tag == number(RequestHeader.READ_FIELD_NUMBER)) {
        needsLeader = request.readEnum() == ReadMode.READ_LEADER_VALUE;
      } else {
        request.skipField(tag);
      }
    }
    request.popLimit(outer);
    return new Call(id, shardId, needsLeader, timeoutMillis);
  }

  /** A touch may renew a lock. */
  private static boolean isTouch(CodedInputStream write) throws IOException {
    int outer = write.pushLimit(write.readRawVarint32());
    boolean touch = write.readTag() == nested(Mutation.TOUCH_FIELD_NUMBER);
    write.skipRawBytes(write.getBytesUntilLimit());
    write.popLimit(outer);
    return touch;
  }

  private static int nested(int field) {
    return field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  private static int number(int field) {
    return field << 3 | WireFormat.WIRETYPE_VARINT;
  }
}

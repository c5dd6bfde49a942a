package io.silkkv.node.net.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.silkkv.router.Limits;
import io.silkkv.v1.StreamCall;
import io.silkkv.v1.StreamRequest;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;

/**
 * Decodes a request after reserving the heap that it will take. Its size does not tell that: two
 * bytes on the wire can be an object of fifty, so the fields are counted first. Unknown fields are
 * dropped, because they take more still. Thread-safe.
 *
 * @param <T> the request
 */
final class RequestDecoder<T extends Message> implements MethodDescriptor.Marshaller<T> {
  /** A small message, or a byte string with its array. */
  private static final int OBJECT_BYTES = 48;

  /** Calls in a refused message that are answered one by one; with more, the stream ends. */
  private static final int REFUSED_CALLS = 1 << 16;

  /** Reused, so that a large request is not allocated twice. */
  private static final ThreadLocal<WeakReference<byte[]>> BUFFER =
      ThreadLocal.withInitial(() -> new WeakReference<>(null));

  private final T empty;
  private final Parser<T> parser;
  private final int uncountedBytes;

  /**
   * @param streamed whether requests are served as soon as they are decoded. A thread then has one
   *     at a time, and small ones need no reservation
   */
  @SuppressWarnings("unchecked") // A message's parser makes its own type.
  RequestDecoder(T empty, boolean streamed) {
    this.empty = empty;
    this.parser = DiscardUnknownFieldsParser.wrap((Parser<T>) empty.getParserForType());
    this.uncountedBytes = streamed ? Limits.ALONE_BYTES : 0;
  }

  @Override
  public InputStream stream(T request) {
    return request.toByteString().newInput();
  }

  @Override
  public T parse(InputStream message) {
    try {
      if (!(message instanceof KnownLength)) {
        // Compressed; gRPC stops at the largest size of a message.
        byte[] bytes = message.readAllBytes();
        return parse(bytes, bytes.length);
      }
      int size = message.available();
      byte[] bytes = BUFFER.get().get();
      if (bytes == null || bytes.length < size) {
        bytes = new byte[size];
        BUFFER.set(new WeakReference<>(bytes));
      }
      return parse(bytes, message.readNBytes(bytes, 0, size));
    } catch (IOException e) {
      return unreadable(
          Status.INTERNAL.withDescription("the request is no valid protobuf message"));
    } catch (StatusRuntimeException tooLarge) {
      return unreadable(tooLarge.getStatus());
    }
  }

  /** Whatever is thrown here, gRPC would tell the client only UNKNOWN. */
  private T unreadable(Status why) {
    InboundCall.current().failDecoding(why);
    return empty;
  }

  private T parse(byte[] bytes, int size) throws IOException {
    InboundCall call = InboundCall.current();
    call.beginDecoding();
    if (size > uncountedBytes) {
      long objects =
          objects(CodedInputStream.newInstance(bytes, 0, size), empty.getDescriptorForType());
      if (!call.reserveDecoded(size + objects * OBJECT_BYTES)) {
        return empty instanceof StreamRequest
            ? parser.parseFrom(callIds(CodedInputStream.newInstance(bytes, 0, size)))
            : empty;
      }
    }
    return parser.parseFrom(bytes, 0, size);
  }

  /**
   * How many objects a message becomes. No request contains its own type, so the depth is small.
   */
  private static long objects(CodedInputStream in, Descriptor type) throws IOException {
    long objects = 1;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        objects += field != null && field.isRepeated() ? 1 : 0;
        in.skipField(tag);
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outer = in.pushLimit(in.readRawVarint32());
        objects += objects(in, field.getMessageType());
        in.popLimit(outer);
      } else {
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        objects += field.isPackable() ? length : 1;
      }
    }
    return objects;
  }

  /** A stream's message with nothing but the ids of its calls; empty when they are too many. */
  private static ByteString callIds(CodedInputStream in) throws IOException {
    StreamRequest.Builder ids = StreamRequest.newBuilder();
    while (skipTo(in, StreamRequest.CALLS_FIELD_NUMBER)) {
      if (ids.getCallsCount() == REFUSED_CALLS) {
        return ByteString.EMPTY;
      }
      int outer = in.pushLimit(in.readRawVarint32());
      StreamCall.Builder call = StreamCall.newBuilder();
      while (skipTo(in, StreamCall.CALL_ID_FIELD_NUMBER)) {
        call.setCallId(in.readUInt64());
      }
      ids.addCalls(call);
      in.popLimit(outer);
    }
    return ids.build().toByteString();
  }

  private static boolean skipTo(CodedInputStream in, int field) throws IOException {
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagFieldNumber(tag) == field) {
        return true;
      }
      in.skipField(tag);
    }
    return false;
  }
}

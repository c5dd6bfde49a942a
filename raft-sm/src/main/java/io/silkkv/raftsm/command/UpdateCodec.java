package io.silkkv.raftsm.command;

import static io.silkkv.raftsm.command.ByteWriter.varintSize;

import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.engine.api.WriteBatch.Mutation;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of mutations and updates within a log entry; see {@link EntryCodec}.
 *
 * <pre>
 * mutation = 1:u8 key value                        (put)
 *          | 2:u8 key                              (delete)
 *          | 3:u8 key key                          (delete from the first to before the second)
 * update   = mutation
 *          | 4:u8 key value ttl:varint             (put for a time)
 *          | 5:u8 key ttl:varint                   (touch)
 *          | 6:u8 key delta:u64 ttl:varint         (increment; two's complement)
 *          | 7:u8 key                              (delete if expired)
 *          | 8:u8 key value                        (put that keeps the TTL)
 *          | 9:u8 key expires-at:varint sequence:varint    (7, with what the leader has read)
 *          | 10:u8 key arithmetic ttl:varint counted:u8    ({@link ArithmeticCodec}; level 10)
 * </pre>
 */
final class UpdateCodec {
  private static final int SMALLEST_BYTES = 2;

  private UpdateCodec() {}

  static void encode(Mutation mutation, ByteWriter out) {
    mutation.accept(
        put -> {
          if (put.expiresAt() != 0) {
            throw new IllegalArgumentException(
                "the log decides when a key expires: propose an Update.PutFor");
          }
          out.u8(1).bytes(put.key()).bytes(put.value());
        },
        delete -> out.u8(2).bytes(delete.key()),
        range -> out.u8(3).bytes(range.start()).bytes(range.end()));
  }

  static void encode(List<Update> updates, ByteWriter out) {
    out.varint(updates.size());
    for (Update update : updates) {
      switch (update) {
        case Update.Plain plain -> encode(plain.mutation(), out);
        case Update.PutFor put ->
            out.u8(4).bytes(put.key()).bytes(put.value()).varint(put.ttlMillis());
        case Update.Replace put -> out.u8(8).bytes(put.key()).bytes(put.value());
        case Update.Touch touch -> out.u8(5).bytes(touch.key()).varint(touch.ttlMillis());
        case Update.Calculate add when add.isPlainIncrement() ->
            out.u8(6).bytes(add.key()).u64(add.arithmetic().operand()).varint(add.ttlMillis());
        case Update.Calculate change -> {
          ArithmeticCodec.write(change.arithmetic(), out.u8(10).bytes(change.key()));
          out.varint(change.ttlMillis()).u8(change.counted() ? 1 : 0);
        }
        case Update.Expire expire when expire.expiresAt() != 0 ->
            out.u8(9).bytes(expire.key()).varint(expire.expiresAt()).varint(expire.sequence());
        case Update.Expire expire -> out.u8(7).bytes(expire.key());
      }
    }
  }

  static Mutation decodeMutation(int kind, ByteReader in) {
    return switch (kind) {
      case 1 -> new WriteBatch.Put(in.bytes(), in.bytes());
      case 2 -> new WriteBatch.Delete(in.bytes());
      case 3 -> EntryCodec.decodeRange(in);
      default -> throw in.corrupt("unknown kind of mutation " + kind);
    };
  }

  static List<Update> decodeUpdates(ByteReader in) {
    int count = in.count(SMALLEST_BYTES);
    List<Update> updates = new ArrayList<>(count);
    try {
      for (int i = 0; i < count; i++) {
        int kind = in.u8();
        updates.add(
            switch (kind) {
              case 4 -> new Update.PutFor(in.bytes(), in.bytes(), in.varint());
              case 5 -> new Update.Touch(in.bytes(), in.varint());
              case 6 -> Update.increment(in.bytes(), in.u64(), in.varint());
              case 7 -> new Update.Expire(in.bytes());
              case 8 -> new Update.Replace(in.bytes(), in.bytes());
              case 9 -> new Update.Expire(in.bytes(), in.varint(), in.varint());
              case 10 ->
                  new Update.Calculate(
                      in.bytes(), ArithmeticCodec.read(in), in.varint(), in.u8() != 0);
              default -> new Update.Plain(decodeMutation(kind, in));
            });
      }
    } catch (IllegalArgumentException e) {
      throw in.corrupt(String.valueOf(e.getMessage()));
    }
    return updates;
  }

  static long bytes(Mutation mutation) {
    return 1
        + bytes(mutation.key())
        + mutation.<Long>match(
            put -> bytes(put.value()), delete -> 0L, range -> bytes(range.end()));
  }

  static long bytes(List<Update> updates) {
    long bytes = varintSize(updates.size());
    for (Update update : updates) {
      bytes +=
          switch (update) {
            case Update.Plain plain -> bytes(plain.mutation());
            case Update.PutFor put ->
                1 + bytes(put.key()) + bytes(put.value()) + varintSize(put.ttlMillis());
            case Update.Replace put -> 1 + bytes(put.key()) + bytes(put.value());
            case Update.Touch touch -> 1 + bytes(touch.key()) + varintSize(touch.ttlMillis());
            case Update.Calculate add when add.isPlainIncrement() ->
                1 + bytes(add.key()) + Long.BYTES + varintSize(add.ttlMillis());
            case Update.Calculate change ->
                2 + bytes(change.key()) + ArithmeticCodec.BYTES + varintSize(change.ttlMillis());
            case Update.Expire expire when expire.expiresAt() != 0 ->
                1
                    + bytes(expire.key())
                    + varintSize(expire.expiresAt())
                    + varintSize(expire.sequence());
            case Update.Expire expire -> 1 + bytes(expire.key());
          };
    }
    return bytes;
  }

  static long bytes(Slice field) {
    return varintSize(field.length()) + (long) field.length();
  }
}

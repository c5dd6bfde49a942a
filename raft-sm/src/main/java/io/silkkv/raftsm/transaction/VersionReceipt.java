package io.silkkv.raftsm.transaction;

import io.silkkv.engine.api.Slice;
import io.silkkv.raftsm.command.ByteReader;
import io.silkkv.raftsm.command.ByteWriter;
import io.silkkv.raftsm.command.Versions;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The versions that an {@link Intent} keeps for a caller that has asked for them.
 *
 * <pre>
 * receipt = versions  0:u8 | versions  1:u8 home:key
 * </pre>
 *
 * @param versions of the puts that were committed here, or in the shards that this one came from
 * @param home the key whose shard has the caller's session; null in any other shard
 */
public record VersionReceipt(Versions versions, @Nullable Slice home) {

  VersionReceipt copy() {
    return new VersionReceipt(versions, home == null ? null : home.copy());
  }

  VersionReceipt plus(VersionReceipt other) {
    return new VersionReceipt(versions.plus(other.versions), home == null ? other.home : home);
  }

  VersionReceipt within(Predicate<Slice> inside) {
    return home == null || inside.test(home) ? this : new VersionReceipt(versions, null);
  }

  /** Its memory, about. */
  long bytes() {
    return (long) Intent.ITEM_BYTES + versions.bytes() + (home == null ? 0 : home.length());
  }

  void encode(ByteWriter out) {
    versions.encode(out);
    out.u8(home == null ? 0 : 1);
    if (home != null) {
      out.bytes(home);
    }
  }

  static VersionReceipt decode(ByteReader in) {
    return new VersionReceipt(Versions.decode(in), in.u8() == 0 ? null : in.bytes());
  }
}

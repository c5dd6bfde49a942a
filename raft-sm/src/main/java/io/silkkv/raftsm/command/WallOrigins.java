package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the voters' wall clocks would have shown at a shard's time 0, in milliseconds, at the
 * latest. A voter's wall clock less its origin is its own measure of the shard's time. It outlasts
 * the process, and does not depend on how far the clocks are apart.
 *
 * <pre>
 * origins = count:varint  (length:varint  peer-id  origin:u64)*      (by peer id; two's complement)
 * </pre>
 */
public record WallOrigins(Map<String, Long> byPeer) {
  /** Of a shard without TTLs. */
  public static final WallOrigins NONE = new WallOrigins(Map.of());

  public WallOrigins {
    byPeer = Collections.unmodifiableMap(new TreeMap<>(byPeer));
  }

  public boolean isEmpty() {
    return byPeer.isEmpty();
  }

  /** For a clock that shows so much more. */
  public WallOrigins shifted(long millis) {
    Map<String, Long> earlier = new TreeMap<>(byPeer);
    earlier.replaceAll((peer, origin) -> origin - millis);
    return new WallOrigins(earlier);
  }

  /** For voters that keep their wall clocks and get new peer ids, given by the old ones. */
  public WallOrigins renamed(Map<String, String> peers) {
    Map<String, Long> renamed = new TreeMap<>();
    byPeer.forEach((peer, origin) -> renamed.put(peers.getOrDefault(peer, peer), origin));
    return new WallOrigins(renamed);
  }

  /** Those that are right for the keys of both. */
  public WallOrigins latest(WallOrigins other) {
    Map<String, Long> both = new TreeMap<>(byPeer);
    other.byPeer.forEach((peer, origin) -> both.merge(peer, origin, Math::max));
    if (!isEmpty() && !other.isEmpty()) {
      both.keySet().retainAll(byPeer.keySet());
      both.keySet().retainAll(other.byPeer.keySet());
    }
    return new WallOrigins(both);
  }

  public void encode(ByteWriter out) {
    out.varint(byPeer.size());
    byPeer.forEach((peer, origin) -> out.bytes(Slice.utf8(peer)).u64(origin));
  }

  int encodedBytes() {
    ByteWriter out = new ByteWriter(64);
    encode(out);
    return out.size();
  }

  public static WallOrigins decode(ByteReader in) {
    Map<String, Long> byPeer = new TreeMap<>();
    for (int left = in.count(1 + Long.BYTES); left > 0; left--) {
      byPeer.put(in.bytes().toUtf8(), in.u64());
    }
    return new WallOrigins(byPeer);
  }
}

package io.silkkv.resp;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The positions of open scans, by cursor. Clients take a cursor for a number, so the key stays
 * here. The oldest are forgotten. Confined to the event loop.
 */
final class Cursors {
  static final int MAX_BYTES = 8 << 20;

  private static final int ENTRY_BYTES = 128;

  private final Map<Long, String> keys = new LinkedHashMap<>();
  private long bytes;
  private long last;

  /**
   * Numbers begin anywhere, so that a cursor of another gateway is unknown here. They stay below
   * 2<sup>53</sup>, which JavaScript can count to.
   */
  Cursors(RandomGenerator random) {
    last = random.nextLong(1L << 52);
  }

  long remember(String key) {
    keys.put(++last, key);
    bytes += ENTRY_BYTES + (long) key.length();
    Iterator<String> oldest = keys.values().iterator();
    while (bytes > MAX_BYTES) {
      bytes -= ENTRY_BYTES + (long) oldest.next().length();
      oldest.remove();
    }
    return last;
  }

  String key(long cursor) {
    String key = keys.get(cursor);
    if (key == null) {
      throw new Refusal(
          "ERR invalid cursor: it is too old, or from another gateway; scan again from 0");
    }
    return key;
  }
}

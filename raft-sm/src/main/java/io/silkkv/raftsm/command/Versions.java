package io.silkkv.raftsm.command;

import io.silkkv.engine.api.Slice;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The versions that the changes of a batch gave to their keys, by the place of each change in the
 * batch. Deduplication records and commit markers keep them, so they stay packed. Immutable.
 *
 * <pre>
 * versions = length:varint  run*
 * run      = skipped-places:varint  count:varint  first-version:varint
 * </pre>
 *
 * <p>Within a run, places and versions both rise by one.
 */
public final class Versions {

  public static final Versions NONE = new Versions(new byte[0]);

  /** Far more than a batch has. Bounds the memory that damaged bytes can ask for. */
  private static final int MAX_PLACES = 1 << 22;

  private final byte[] runs;

  private Versions(byte[] runs) {
    this.runs = runs;
  }

  /** Packs versions by their places. */
  public static Versions of(SortedMap<Integer, Long> byPlace) {
    ByteWriter out = new ByteWriter(0);
    List<Integer> places = List.copyOf(byPlace.keySet());
    List<Long> versions = List.copyOf(byPlace.values());
    int nextPlace = 0;
    for (int from = 0, count; from < places.size(); from += count) {
      count = 1;
      while (from + count < places.size()
          && places.get(from + count) == places.get(from) + count
          && versions.get(from + count) == versions.get(from) + count) {
        count++;
      }
      out.varint(places.get(from) - nextPlace).varint(count).varint(versions.get(from));
      nextPlace = places.get(from) + count;
    }
    return new Versions(out.finish());
  }

  /** Of all shards of a batch. */
  public static Versions union(Collection<Versions> pieces) {
    SortedMap<Integer, Long> all = new TreeMap<>();
    pieces.forEach(piece -> all.putAll(piece.byPlace()));
    return of(all);
  }

  public Versions plus(Versions other) {
    return union(List.of(this, other));
  }

  /** For each place below a count, its version, or 0 if it has none. */
  public long[] toArray(int count) {
    long[] versions = new long[count];
    byPlace().headMap(count).forEach((place, version) -> versions[place] = version);
    return versions;
  }

  private NavigableMap<Integer, Long> byPlace() {
    NavigableMap<Integer, Long> byPlace = new TreeMap<>();
    ByteReader in = new ByteReader("versions of a batch", runs, runs.length);
    int place = 0;
    while (in.remaining() > 0) {
      place += in.varint(MAX_PLACES - place);
      int count = in.varint(MAX_PLACES - place);
      long first = in.varint();
      for (int i = 0; i < count; i++) {
        byPlace.put(place++, first + i);
      }
    }
    return byPlace;
  }

  /** Its packed size. */
  public int bytes() {
    return runs.length;
  }

  public void encode(ByteWriter out) {
    out.bytes(Slice.wrap(runs));
  }

  public static Versions decode(ByteReader in) {
    return new Versions(in.bytes().toByteArray());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Versions versions && Arrays.equals(runs, versions.runs);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(runs);
  }

  @Override
  public String toString() {
    return byPlace().toString();
  }
}

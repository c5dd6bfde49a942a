package io.silkkv.ops.restore;

import io.silkkv.engine.ImageReader;
import io.silkkv.engine.api.Slice;
import io.silkkv.v1.ImageVotes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Lays committed writes over the scan of an image, and keeps the keys in order. Used once. */
final class Overlay implements ImageReader.Sink {
  private final NavigableMap<Slice, ImageVotes.Write> ahead = new TreeMap<>();
  private final ImageReader.Sink sink;

  /** Takes the writes within {@code [from, to)}. */
  Overlay(List<ImageVotes.Write> writes, Slice from, Slice to, ImageReader.Sink sink) {
    this.sink = sink;
    for (ImageVotes.Write write : writes) {
      Slice key = Slice.wrap(write.getKey().toByteArray());
      if (from.compareTo(key) <= 0 && key.compareTo(to) < 0) {
        ahead.put(key, write);
      }
    }
  }

  @Override
  public void accept(Slice key, Slice value) throws IOException, InterruptedException {
    if (!replaces(key)) {
      sink.accept(key, value);
    }
  }

  @Override
  public void acceptExpiring(Slice key, Slice value, long expiresAt)
      throws IOException, InterruptedException {
    if (!replaces(key)) {
      sink.acceptExpiring(key, value, expiresAt);
    }
  }

  /** Passes the writes on that are left at the scan's end. */
  void finish() throws IOException, InterruptedException {
    while (!ahead.isEmpty()) {
      passOn();
    }
  }

  /** Passes the writes before a key on. One to the key itself goes with the next. */
  private boolean replaces(Slice key) throws IOException, InterruptedException {
    while (!ahead.isEmpty() && ahead.firstKey().compareTo(key) < 0) {
      passOn();
    }
    return ahead.containsKey(key);
  }

  private void passOn() throws IOException, InterruptedException {
    Map.Entry<Slice, ImageVotes.Write> next = ahead.pollFirstEntry();
    ImageVotes.Write write = next.getValue();
    Slice value = Slice.wrap(write.getValue().toByteArray());
    if (write.getExpiresAt() != 0) {
      sink.acceptExpiring(next.getKey(), value, write.getExpiresAt());
    } else if (write.hasValue()) {
      sink.accept(next.getKey(), value);
    }
  }
}

package io.silkkv.node.observe.metrics;

import java.io.IOException;
import java.io.Writer;

/** Metrics of one moment. Their text is streamed: with many shards it has megabytes. */
public interface Scrape {
  /** Writes Prometheus' text format. Holds no lock, so a slow reader delays nobody else. */
  void writeTo(Writer out) throws IOException;
}

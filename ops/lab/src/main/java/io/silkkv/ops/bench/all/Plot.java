package io.silkkv.ops.bench.all;

/** An SVG file beside the manual's pages. */
record Plot(String file, String title, String svg) {
  /** Markdown that shows the plot. */
  String image() {
    return "\n![" + title + "](" + file + ")\n";
  }
}

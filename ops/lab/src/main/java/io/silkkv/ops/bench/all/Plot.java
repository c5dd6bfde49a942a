package io.silkkv.ops.bench.all;

/** An SVG file beside the manual's pages. */
record Plot(String file, String title, String svg) {
  /** Markdown that shows the plot, on a page that reaches the manual by this path. */
  String image(String path) {
    return "\n![" + title + "](" + path + file + ")\n";
  }
}

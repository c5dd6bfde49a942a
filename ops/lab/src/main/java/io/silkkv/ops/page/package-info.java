/** Tables and plots for the reports of benchmarks and chaos runs, as text, Markdown and SVG. */
@NullMarked
package io.silkkv.ops.page;

import org.jspecify.annotations.NullMarked;

/** Self-contained HTML pages with plots, for the reports of benchmarks and chaos runs. */
@NullMarked
package io.silkkv.ops.page;

import org.jspecify.annotations.NullMarked;

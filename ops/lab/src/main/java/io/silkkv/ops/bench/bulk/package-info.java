/** Measures bulk ingest and backup, and what they cost live traffic. */
@NullMarked
package io.silkkv.ops.bench.bulk;

import org.jspecify.annotations.NullMarked;

/** Receives tables for bulk ingest, and proposes the log entries that name them. */
@NullMarked
package io.silkkv.node.serve.ingest;

import org.jspecify.annotations.NullMarked;

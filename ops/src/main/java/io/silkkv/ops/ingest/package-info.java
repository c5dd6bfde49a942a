/** Builds tables of sorted records and hands them to the replicas, past the Raft log. */
@NullMarked
package io.silkkv.ops.ingest;

import org.jspecify.annotations.NullMarked;

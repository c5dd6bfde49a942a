/**
 * Flushes: the queue of immutable memtables, and the job that writes one as a table of level 0.
 * {@link io.silkkv.engine.write.Flusher} runs the jobs.
 */
@NullMarked
package io.silkkv.engine.flush;

import org.jspecify.annotations.NullMarked;

/**
 * The write path of an engine: from a batch to the memtable, from there to a flush, and the memory
 * budgets and stalls that bound it. Start at {@link io.silkkv.engine.write.EngineWriter}.
 */
@NullMarked
package io.silkkv.engine.write;

import org.jspecify.annotations.NullMarked;

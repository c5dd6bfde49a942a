/**
 * Compaction: the target sizes of levels, the choice of the next job (pure functions), the merge
 * itself, and its scheduling in the thread pools. Start at {@link
 * io.silkkv.engine.compaction.CompactionPolicy}. The engine requests a pick after every change of
 * the version.
 */
@NullMarked
package io.silkkv.engine.compaction;

import org.jspecify.annotations.NullMarked;

/** Finds the garbage that is worth a flush or a compaction which no write would bring about. */
@NullMarked
package io.silkkv.engine.reclaim;

import org.jspecify.annotations.NullMarked;

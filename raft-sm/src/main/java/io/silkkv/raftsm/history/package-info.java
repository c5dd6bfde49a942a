/**
 * The recent changes of watched shards, in memory and in files. Each replica records them as it
 * applies them, and all record the same.
 */
@NullMarked
package io.silkkv.raftsm.history;

import org.jspecify.annotations.NullMarked;

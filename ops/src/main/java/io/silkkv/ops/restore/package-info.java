/** Reads the keys of a backup and ingests them into a cluster. */
@NullMarked
package io.silkkv.ops.restore;

import org.jspecify.annotations.NullMarked;

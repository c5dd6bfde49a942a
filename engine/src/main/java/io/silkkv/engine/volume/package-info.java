/**
 * Tables on several volumes. Engine directories stay on the first volume, where a table's name is a
 * small reference to a file in the pool of any volume. So linking a table and renaming a directory
 * stay atomic, and a table moves without a manifest edit. Start at {@link
 * io.silkkv.engine.volume.Volumes}.
 */
@NullMarked
package io.silkkv.engine.volume;

import org.jspecify.annotations.NullMarked;

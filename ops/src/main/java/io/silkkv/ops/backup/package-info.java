/** The commands that take, keep, export and restore backups. */
@NullMarked
package io.silkkv.ops.backup;

import org.jspecify.annotations.NullMarked;

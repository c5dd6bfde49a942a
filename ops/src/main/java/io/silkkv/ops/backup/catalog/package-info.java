/** The backups of a destination: their layout, and adding, verifying and pruning them. */
@NullMarked
package io.silkkv.ops.backup.catalog;

import org.jspecify.annotations.NullMarked;

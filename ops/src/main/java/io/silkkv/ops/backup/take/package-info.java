/**
 * Takes a backup: {@code Cutter} makes one consistent cut through all shards, and {@code CutCopier}
 * brings its files into the catalog. {@code backup.proto} has the protocol.
 */
@NullMarked
package io.silkkv.ops.backup.take;

import org.jspecify.annotations.NullMarked;

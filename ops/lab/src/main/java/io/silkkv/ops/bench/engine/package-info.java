/** The storage engine beside RocksDB, each in a process of its own. */
@NullMarked
package io.silkkv.ops.bench.engine;

import org.jspecify.annotations.NullMarked;

/** What transactions cost beside puts. */
@NullMarked
package io.silkkv.ops.bench.transactions;

import org.jspecify.annotations.NullMarked;

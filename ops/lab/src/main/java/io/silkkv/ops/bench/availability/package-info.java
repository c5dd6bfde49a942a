/**
 * {@code bench availability}: how long nothing can be written when leaders go and nodes restart.
 */
@NullMarked
package io.silkkv.ops.bench.availability;

import org.jspecify.annotations.NullMarked;

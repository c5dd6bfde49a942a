/**
 * What clients saw: operations with the times of their call and their answer. {@code chaos.load}
 * writes histories, {@code chaos.check} judges them; neither knows how the other works.
 */
@NullMarked
package io.silkkv.ops.chaos.history;

import org.jspecify.annotations.NullMarked;

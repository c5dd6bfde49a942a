/**
 * Stalls single threads of a running node, as a page fault or a starved CPU would. A Java agent
 * does that, so the product needs no switch for it.
 */
@NullMarked
package io.silkkv.ops.chaos.stall;

import org.jspecify.annotations.NullMarked;

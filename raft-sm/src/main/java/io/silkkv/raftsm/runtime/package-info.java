/** Threads, clocks and chance of a node. */
@NullMarked
package io.silkkv.raftsm.runtime;

import org.jspecify.annotations.NullMarked;

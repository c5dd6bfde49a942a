/** Threads, clocks and randomness of a node. */
@NullMarked
package io.silkkv.raftsm.runtime;

import org.jspecify.annotations.NullMarked;

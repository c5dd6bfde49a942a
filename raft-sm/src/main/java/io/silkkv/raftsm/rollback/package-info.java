/** Finds a node that has gone back in time, by what its peers remember of it. */
@NullMarked
package io.silkkv.raftsm.rollback;

import org.jspecify.annotations.NullMarked;

/** The border to the Raft library, and the reads and elections that any library must support. */
@NullMarked
package io.silkkv.raftsm.consensus;

import org.jspecify.annotations.NullMarked;

/** A group's replica above its Raft library, and what the groups of a node share. */
@NullMarked
package io.silkkv.raftsm.host;

import org.jspecify.annotations.NullMarked;

/** Raft groups and their peers, as a node names and reaches them. */
@NullMarked
package io.silkkv.raftsm.member;

import org.jspecify.annotations.NullMarked;

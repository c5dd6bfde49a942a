/** Reads all that a stopped node has, without Raft, and makes new replicas of it. */
@NullMarked
package io.silkkv.raftsm.recover;

import org.jspecify.annotations.NullMarked;

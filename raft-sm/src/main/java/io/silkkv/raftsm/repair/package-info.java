/**
 * How a replica gets from its peers what its own log cannot give it: one damaged shard, or all that
 * changed while it was away.
 */
@NullMarked
package io.silkkv.raftsm.repair;

import org.jspecify.annotations.NullMarked;

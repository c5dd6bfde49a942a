/** Finds a shard's expired keys at its leader, and has them deleted through the log. */
@NullMarked
package io.silkkv.raftsm.expiry;

import org.jspecify.annotations.NullMarked;

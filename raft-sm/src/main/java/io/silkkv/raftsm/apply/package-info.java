/**
 * What commands do to one shard: conditions, sessions and mutations. The outcome depends on the
 * entries so far and on nothing else.
 */
@NullMarked
package io.silkkv.raftsm.apply;

import org.jspecify.annotations.NullMarked;

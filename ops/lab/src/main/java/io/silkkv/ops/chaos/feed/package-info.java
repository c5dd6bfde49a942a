/** Load and checks for expiring keys, increments and watches. */
@NullMarked
package io.silkkv.ops.chaos.feed;

import org.jspecify.annotations.NullMarked;

/** What {@code silkkv why} and {@code silkkv slow} read and print. */
@NullMarked
package io.silkkv.ops.why;

import org.jspecify.annotations.NullMarked;

/** The one signal of life between nodes. */
@NullMarked
package io.silkkv.raftsm.pulse;

import org.jspecify.annotations.NullMarked;

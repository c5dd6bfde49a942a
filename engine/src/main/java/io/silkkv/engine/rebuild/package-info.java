/** Writes an intact engine directory from copies of the same data, each of which may be damaged. */
@NullMarked
package io.silkkv.engine.rebuild;

import org.jspecify.annotations.NullMarked;

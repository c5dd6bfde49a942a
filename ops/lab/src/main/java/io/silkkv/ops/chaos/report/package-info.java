/** Shows the verdict of a run as text. */
@NullMarked
package io.silkkv.ops.chaos.report;

import org.jspecify.annotations.NullMarked;

/** The pulse between nodes, and the elections that follow when a leader's pulse stops. */
@NullMarked
package io.silkkv.raftsm.pulse;

import org.jspecify.annotations.NullMarked;

/**
 * The border to Ratis: its server, the state machine of each group, and the checks before a group
 * starts.
 */
@NullMarked
package io.silkkv.raftsm.host;

import org.jspecify.annotations.NullMarked;

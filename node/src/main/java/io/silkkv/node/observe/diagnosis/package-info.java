/**
 * Reads the nodes' recordings, and finds their slow periods and the causes. The rules have no state
 * and no clock.
 */
@NullMarked
package io.silkkv.node.observe.diagnosis;

import org.jspecify.annotations.NullMarked;

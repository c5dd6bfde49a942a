/**
 * Finds the slow periods in the nodes' recordings, and their causes. It has no state and no clock.
 */
@NullMarked
package io.silkkv.node.diagnosis;

import org.jspecify.annotations.NullMarked;

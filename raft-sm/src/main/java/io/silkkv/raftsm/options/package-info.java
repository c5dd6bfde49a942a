/** The settings of a node's replicas. */
@NullMarked
package io.silkkv.raftsm.options;

import org.jspecify.annotations.NullMarked;

/** The one sample of a node's statistics, which all that shows or judges them reads. */
@NullMarked
package io.silkkv.node.observe.sample;

import org.jspecify.annotations.NullMarked;

/** The statistics of the web console: what each node keeps, and how any node gathers them. */
@NullMarked
package io.silkkv.node.observe.console;

import org.jspecify.annotations.NullMarked;

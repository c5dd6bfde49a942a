/**
 * The lowest layer: threads, clocks, disks, settings and the log. {@link
 * io.silkkv.node.platform.Machine} is all that a node takes from its surroundings.
 */
@NullMarked
package io.silkkv.node.platform;

import org.jspecify.annotations.NullMarked;

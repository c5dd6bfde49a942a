/** Where a call spent its time, and the log of slow calls. */
@NullMarked
package io.silkkv.node.platform.latency;

import org.jspecify.annotations.NullMarked;

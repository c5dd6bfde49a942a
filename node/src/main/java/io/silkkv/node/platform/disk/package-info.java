/**
 * A node's volumes: their file systems, and the probes and timers that find one full, slow or dead.
 */
@NullMarked
package io.silkkv.node.platform.disk;

import org.jspecify.annotations.NullMarked;

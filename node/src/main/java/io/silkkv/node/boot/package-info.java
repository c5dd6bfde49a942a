/**
 * The layer that starts and stops a node: from a configuration to its options, volumes, addresses
 * and seeds, and the handover before a clean stop.
 */
@NullMarked
package io.silkkv.node.boot;

import org.jspecify.annotations.NullMarked;

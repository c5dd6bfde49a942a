/** From a configuration to a node that may start: its options, volumes, addresses and seeds. */
@NullMarked
package io.silkkv.node.boot;

import org.jspecify.annotations.NullMarked;

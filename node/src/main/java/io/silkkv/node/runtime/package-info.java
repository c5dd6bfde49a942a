/** What a node runs on: its machine and mounts, its control loop and its event loops. */
@NullMarked
package io.silkkv.node.runtime;

import org.jspecify.annotations.NullMarked;

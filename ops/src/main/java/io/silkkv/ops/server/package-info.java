/** The commands that run a node or a Redis gateway, or measure a volume for a node. */
@NullMarked
package io.silkkv.ops.server;

import org.jspecify.annotations.NullMarked;

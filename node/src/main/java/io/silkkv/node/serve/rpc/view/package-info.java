/**
 * Views over several shards: the node that coordinates one, and the writes that yield while one
 * opens. The pins of single shards are served by {@code io.silkkv.node.serve.rpc.read}.
 */
@NullMarked
package io.silkkv.node.serve.rpc.view;

import org.jspecify.annotations.NullMarked;

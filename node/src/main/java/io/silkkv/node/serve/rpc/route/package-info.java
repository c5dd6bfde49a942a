/** Finds a call's shard and leader. Forwards the call there, or holds it while either changes. */
@NullMarked
package io.silkkv.node.serve.rpc.route;

import org.jspecify.annotations.NullMarked;

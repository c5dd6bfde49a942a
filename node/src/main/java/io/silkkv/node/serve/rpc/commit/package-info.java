/** Commits, snapshot gets, and the steps that their coordinators send to the shards. */
@NullMarked
package io.silkkv.node.serve.rpc.commit;

import org.jspecify.annotations.NullMarked;

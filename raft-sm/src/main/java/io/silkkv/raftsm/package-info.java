/**
 * The entry points of the module: a node's {@link io.silkkv.raftsm.ReplicaServer}, and its replicas
 * of groups and shards. This package uses all others, and none of them uses it.
 */
@NullMarked
package io.silkkv.raftsm;

import org.jspecify.annotations.NullMarked;

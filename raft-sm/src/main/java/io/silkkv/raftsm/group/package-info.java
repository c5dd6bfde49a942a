/**
 * What a Raft group replicates: the shard set of its shards, how an entry reaches their stores, and
 * how much of the log they still need. Knows nothing of Ratis.
 */
@NullMarked
package io.silkkv.raftsm.group;

import org.jspecify.annotations.NullMarked;

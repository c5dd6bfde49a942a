/** What a node measures of its shards for automatic placement: their size and their load. */
@NullMarked
package io.silkkv.node.cluster.load;

import org.jspecify.annotations.NullMarked;

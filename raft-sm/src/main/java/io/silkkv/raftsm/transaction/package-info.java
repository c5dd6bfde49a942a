/** What a shard keeps of transactions: their intents, the locks of those, and floors. */
@NullMarked
package io.silkkv.raftsm.transaction;

import org.jspecify.annotations.NullMarked;

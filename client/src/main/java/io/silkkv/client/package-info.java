/**
 * The Java client; begin with {@link io.silkkv.client.KvClient}. It routes calls by the shard map,
 * retries them, and knows nothing of the server's code.
 */
@NullMarked
package io.silkkv.client;

import org.jspecify.annotations.NullMarked;

/**
 * Transactions across shards: their coordinator, the finishing of abandoned attempts, and waits for
 * locks. An attempt is committed once all its parts have logged a yes. Clocks say when to ask,
 * never what the outcome is.
 */
@NullMarked
package io.silkkv.node.serve.transaction;

import org.jspecify.annotations.NullMarked;

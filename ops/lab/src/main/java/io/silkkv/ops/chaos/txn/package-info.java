/** Workloads of transactions and locks, their checkers, and their callers in a chaos run. */
@NullMarked
package io.silkkv.ops.chaos.txn;

import org.jspecify.annotations.NullMarked;

/**
 * The load of a chaos run: workers that call the cluster through the Java client and record what
 * they saw, in generations of keys. When a generation is over, the {@code GenerationChecker} reads
 * its keys once more, gives its history to {@code chaos.check} and keeps only what the keys must
 * hold from then on.
 */
@NullMarked
package io.silkkv.ops.chaos.load;

import org.jspecify.annotations.NullMarked;

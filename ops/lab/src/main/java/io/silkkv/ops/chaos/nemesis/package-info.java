/**
 * Faults: each {@code Nemesis} does one kind of harm to a cluster and takes it back. {@code
 * Supervisor} keeps two of them from one node; {@code Scene} is what a single strike sees.
 */
@NullMarked
package io.silkkv.ops.chaos.nemesis;

import org.jspecify.annotations.NullMarked;

/** Faults of the network, and a TCP proxy that makes them between processes of this machine. */
@NullMarked
package io.silkkv.ops.network;

import org.jspecify.annotations.NullMarked;

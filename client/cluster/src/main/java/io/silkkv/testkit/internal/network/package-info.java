/** Faults of the network, and a TCP proxy that makes them for the test kit and for chaos. */
@NullMarked
package io.silkkv.testkit.internal.network;

import org.jspecify.annotations.NullMarked;

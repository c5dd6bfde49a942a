/** Puts the TCP proxy of the test kit between processes of this machine. */
@NullMarked
package io.silkkv.ops.network;

import org.jspecify.annotations.NullMarked;

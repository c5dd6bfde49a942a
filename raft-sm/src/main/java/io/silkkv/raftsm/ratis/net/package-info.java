/**
 * The connections between Raft ports: calls in {@linkplain io.silkkv.raftsm.ratis.net.Frames
 * frames}, on Netty's event loops, with TLS and a check of who is at the other end. It knows
 * nothing of terms or logs. This module's page "The transport" gives the overview.
 */
@NullMarked
package io.silkkv.raftsm.ratis.net;

import org.jspecify.annotations.NullMarked;

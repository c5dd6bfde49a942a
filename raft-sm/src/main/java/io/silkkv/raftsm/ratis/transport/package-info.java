/**
 * Ratis' transport, on the connections of {@link io.silkkv.raftsm.ratis.net}. A leader sends its
 * log through an {@link io.silkkv.raftsm.ratis.transport.Appender}, and a candidate asks through
 * {@link io.silkkv.raftsm.ratis.transport.PeerRpc}. Whatever a peer sends reaches Ratis through the
 * {@link io.silkkv.raftsm.ratis.transport.GuardedServer}. This module's page "The transport" gives
 * the overview.
 */
@NullMarked
package io.silkkv.raftsm.ratis.transport;

import org.jspecify.annotations.NullMarked;

/**
 * Ratis' gRPC protocol, as release 0.6.0 speaks it on the Raft port. A rolling upgrade from that
 * release needs it in both directions; nothing else does. It goes when 0.6.0 is too old a peer,
 * with {@link io.silkkv.raftsm.ratis.net.Fallback}.
 */
@NullMarked
package io.silkkv.raftsm.ratis.previous;

import org.jspecify.annotations.NullMarked;

/**
 * All of the node's code that reaches into gRPC's Netty transport: the client port, its event loops
 * and TLS, and the channels to other nodes. It charges connections for their buffers, and measures
 * how long each call has waited in its socket. {@code net.admission} decides what follows from
 * that.
 */
@NullMarked
package io.silkkv.node.net.transport;

import org.jspecify.annotations.NullMarked;

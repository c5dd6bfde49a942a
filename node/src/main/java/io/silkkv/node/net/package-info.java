/** The layer that accepts connections, and admits and queues their requests. */
@NullMarked
package io.silkkv.node.net;

import org.jspecify.annotations.NullMarked;

/** TLS on the client port, and the watch over the certificate files. */
@NullMarked
package io.silkkv.node.tls;

import org.jspecify.annotations.NullMarked;

/** The watch over the certificate files. */
@NullMarked
package io.silkkv.node.net.tls;

import org.jspecify.annotations.NullMarked;

/**
 * Credentials of nodes and clients: PEM files that reload, bearer tokens, and who a certificate
 * stands for. The JDK validates certificates; the transports belong to the other modules.
 */
@NullMarked
package io.silkkv.router.tls;

import org.jspecify.annotations.NullMarked;

/** Certificates for a cluster of the test kit, made with the JDK alone. */
@NullMarked
package io.silkkv.testkit.internal.tls;

import org.jspecify.annotations.NullMarked;

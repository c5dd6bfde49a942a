/** Issues certificates: the only user of Bouncy Castle, because the JDK has no API for that. */
@NullMarked
package io.silkkv.ops.certs;

import org.jspecify.annotations.NullMarked;

/** What a program sees of the traffic between replicas. */
@NullMarked
package io.silkkv.raftsm.transport;

import org.jspecify.annotations.NullMarked;

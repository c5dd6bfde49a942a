/** Metrics and observations of a client. Only this package needs Micrometer. */
@NullMarked
package io.silkkv.client.micrometer;

import org.jspecify.annotations.NullMarked;

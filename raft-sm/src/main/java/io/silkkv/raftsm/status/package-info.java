/** What replicas report to their node: their state, their repairs, events and fatal errors. */
@NullMarked
package io.silkkv.raftsm.status;

import org.jspecify.annotations.NullMarked;

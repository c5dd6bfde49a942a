/**
 * What the queues of logs and of workers have in common: who waits ({@link
 * io.silkkv.raftsm.queue.Caller}), fairness between senders, and the forecast of a wait.
 */
@NullMarked
package io.silkkv.raftsm.queue;

import org.jspecify.annotations.NullMarked;

/**
 * SILK+'s separation of requests (SILK+, ACM TOCS 2020, Algorithm 2): which class a request belongs
 * to, which worker's queue it waits in, and the workers. {@code serve.rpc} brings requests here
 * that cannot be answered where they arrive; each leaves as its own answer.
 */
@NullMarked
package io.silkkv.node.net.request;

import org.jspecify.annotations.NullMarked;

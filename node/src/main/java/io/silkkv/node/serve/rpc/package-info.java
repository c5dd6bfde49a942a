/**
 * The entrance of the request path: the gRPC service, its streams and admission. Each package uses
 * only those after it: this one, {@code commit}, {@code read} and {@code write}, {@code view},
 * {@code wait}, {@code route} and {@code count}, {@code call}.
 */
@NullMarked
package io.silkkv.node.serve.rpc;

import org.jspecify.annotations.NullMarked;

/**
 * The server process. {@link io.silkkv.node.NodeMain} starts a {@link io.silkkv.node.KvNode}, whose
 * {@link io.silkkv.node.NodeCore} wires all parts. Those lie in six layers, each of which uses only
 * the later ones: {@code boot}, {@code observe}, {@code serve}, {@code cluster}, {@code net} and
 * {@code platform}.
 */
@NullMarked
package io.silkkv.node;

import org.jspecify.annotations.NullMarked;

/** What a node keeps between the calls of a snapshot scan or a view, and for how long. */
@NullMarked
package io.silkkv.node.serve.pin;

import org.jspecify.annotations.NullMarked;

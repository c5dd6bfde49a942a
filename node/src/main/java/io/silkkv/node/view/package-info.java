/** What a node keeps between the calls of a snapshot scan or a view, and for how long. */
@NullMarked
package io.silkkv.node.view;

import org.jspecify.annotations.NullMarked;

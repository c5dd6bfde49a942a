/** The layer that answers the calls of clients. */
@NullMarked
package io.silkkv.node.serve;

import org.jspecify.annotations.NullMarked;

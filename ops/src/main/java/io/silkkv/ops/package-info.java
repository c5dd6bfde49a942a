/** The command line. It drives nodes and clients; only the lab depends on it. */
@NullMarked
package io.silkkv.ops;

import org.jspecify.annotations.NullMarked;

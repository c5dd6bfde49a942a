/** The standard output and error of a server process, for which no thread waits. */
@NullMarked
package io.silkkv.node.output;

import org.jspecify.annotations.NullMarked;

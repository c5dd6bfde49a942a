/**
 * The options that a node gives its engines and its I/O scheduler, as checked values. The package
 * {@code setting} declares and parses them.
 */
@NullMarked
package io.silkkv.engine.options;

import org.jspecify.annotations.NullMarked;

/**
 * What a node writes for people: its events, and its standard output and error, for which no thread
 * waits.
 */
@NullMarked
package io.silkkv.node.platform.log;

import org.jspecify.annotations.NullMarked;

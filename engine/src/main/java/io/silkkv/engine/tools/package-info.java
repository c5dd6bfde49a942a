/**
 * What needs no open engine: readers of stopped engines, checkpoints and backups, the probe of a
 * volume, and the loading of native libraries.
 */
@NullMarked
package io.silkkv.engine.tools;

import org.jspecify.annotations.NullMarked;

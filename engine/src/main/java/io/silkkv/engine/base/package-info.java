/**
 * Basic types and codecs of the engine: entry kinds, varints, checksums and reference counts. Uses
 * only {@code engine.api}.
 */
@NullMarked
package io.silkkv.engine.base;

import org.jspecify.annotations.NullMarked;

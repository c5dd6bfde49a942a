/** Tables that are built outside of an engine, to be ingested whole. */
@NullMarked
package io.silkkv.engine.ingest;

import org.jspecify.annotations.NullMarked;

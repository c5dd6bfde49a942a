/**
 * Serves watches from the histories of shards, this node's or others'. All state belongs to one
 * thread, which polls for changes every few milliseconds; no apply thread knows of a watcher.
 */
@NullMarked
package io.silkkv.node.serve.watch;

import org.jspecify.annotations.NullMarked;

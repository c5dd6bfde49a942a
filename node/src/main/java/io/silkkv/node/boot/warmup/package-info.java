/**
 * What a starting node does so that its first calls do not wait for classes and compilers: it runs
 * a throw-away cluster inside its process, before it takes part in its own.
 */
@NullMarked
package io.silkkv.node.boot.warmup;

import org.jspecify.annotations.NullMarked;

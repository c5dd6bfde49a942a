/**
 * A real SilkKV node for the tests of an application: {@link io.silkkv.testkit.SilkKvExtension} and
 * {@link io.silkkv.testkit.EmbeddedSilkKv} run it in the test's JVM, {@link
 * io.silkkv.testkit.SilkKvContainer} in a container. {@link
 * io.silkkv.testkit.EmbeddedSilkKvCluster} runs three in the JVM, with faults.
 */
@NullMarked
package io.silkkv.testkit;

import org.jspecify.annotations.NullMarked;

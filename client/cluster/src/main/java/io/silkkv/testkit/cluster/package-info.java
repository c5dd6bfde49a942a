/** A cluster in containers, for tests that take an application through a failover. */
@NullMarked
package io.silkkv.testkit.cluster;

import org.jspecify.annotations.NullMarked;

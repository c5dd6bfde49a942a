/** What a cluster of the test kit is made of, wherever its nodes run. */
@NullMarked
package io.silkkv.testkit.internal.nodes;

import org.jspecify.annotations.NullMarked;

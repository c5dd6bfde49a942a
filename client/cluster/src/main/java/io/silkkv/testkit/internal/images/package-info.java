/** Checks that the container engine has the images that a test needs. */
@NullMarked
package io.silkkv.testkit.internal.images;

import org.jspecify.annotations.NullMarked;

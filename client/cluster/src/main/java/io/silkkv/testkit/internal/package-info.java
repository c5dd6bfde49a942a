/** What the modules of the test kit share with each other and with chaos. It is no API. */
@NullMarked
package io.silkkv.testkit.internal;

import org.jspecify.annotations.NullMarked;

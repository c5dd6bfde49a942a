/** The HTTP port: liveness, readiness, status, metrics and the files of the web console. */
@NullMarked
package io.silkkv.node.observe.http;

import org.jspecify.annotations.NullMarked;

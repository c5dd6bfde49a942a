/** Whether the node can serve: the checks behind {@code /readyz} and the health service of gRPC. */
@NullMarked
package io.silkkv.node.serve.ready;

import org.jspecify.annotations.NullMarked;

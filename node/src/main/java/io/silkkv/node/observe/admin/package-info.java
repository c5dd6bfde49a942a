/** What operators ask over gRPC: the Admin and Placement services, and the status. */
@NullMarked
package io.silkkv.node.observe.admin;

import org.jspecify.annotations.NullMarked;

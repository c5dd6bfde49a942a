/** What operators see and ask: the Admin and Placement services, the status, and the meters. */
@NullMarked
package io.silkkv.node.api;

import org.jspecify.annotations.NullMarked;

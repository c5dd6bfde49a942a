/**
 * Admission control: which calls a node serves, delays or sheds, and how much memory a connection
 * may hold. {@link io.silkkv.node.net.admission.Admission} has the policy and an overview. Nothing
 * here knows a socket, a thread or a clock.
 */
@NullMarked
package io.silkkv.node.net.admission;

import org.jspecify.annotations.NullMarked;

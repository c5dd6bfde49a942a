/**
 * Admission control on the client port: how many connections a node takes, and how much memory each
 * of them may hold.
 */
@NullMarked
package io.silkkv.node.admission;

import org.jspecify.annotations.NullMarked;

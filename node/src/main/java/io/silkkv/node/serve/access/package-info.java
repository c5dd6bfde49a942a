/**
 * Users, roles and the audit log. A call is checked on the node where it arrives, never when its
 * log entry is applied: replicas learn of new rules at different times, and would diverge.
 */
@NullMarked
package io.silkkv.node.serve.access;

import org.jspecify.annotations.NullMarked;

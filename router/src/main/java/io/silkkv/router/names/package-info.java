/** From a node's host name to that node, while name servers fail and IP addresses change hands. */
@NullMarked
package io.silkkv.router.names;

import org.jspecify.annotations.NullMarked;

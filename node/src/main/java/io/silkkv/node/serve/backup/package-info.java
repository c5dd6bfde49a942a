/**
 * A node's part of a backup: it holds writes, pins views, and serves them as files. The command
 * line drives it; {@code backup.proto} has the protocol. Nothing here outlives the process.
 */
@NullMarked
package io.silkkv.node.serve.backup;

import org.jspecify.annotations.NullMarked;

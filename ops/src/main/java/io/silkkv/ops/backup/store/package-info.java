/** Where backups are kept: a directory or an S3 bucket. Knows nothing of their contents. */
@NullMarked
package io.silkkv.ops.backup.store;

import org.jspecify.annotations.NullMarked;

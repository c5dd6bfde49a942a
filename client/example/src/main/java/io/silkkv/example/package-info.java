/** A small service on SilkKV, to read and to copy from. It is no library. */
@NullMarked
package io.silkkv.example;

import org.jspecify.annotations.NullMarked;

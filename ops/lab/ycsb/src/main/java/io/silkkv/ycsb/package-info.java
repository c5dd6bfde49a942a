/** SilkKV as a database of the Yahoo! Cloud Serving Benchmark. */
@NullMarked
package io.silkkv.ycsb;

import org.jspecify.annotations.NullMarked;

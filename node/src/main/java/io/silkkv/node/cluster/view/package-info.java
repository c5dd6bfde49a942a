/** What a node knows of the others without asking: the reports that their pulses bring. */
@NullMarked
package io.silkkv.node.cluster.view;

import org.jspecify.annotations.NullMarked;

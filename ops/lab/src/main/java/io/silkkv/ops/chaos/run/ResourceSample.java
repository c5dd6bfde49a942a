package io.silkkv.ops.chaos.run;

/**
 * What one node's process used at one moment; NaN for what is not known.
 *
 * @param second since the start of the run
 * @param node its id
 * @param start which process of the node it is, counted from 0
 * @param replicas of Raft groups that the node has
 * @param threads of the process
 * @param files open file handles, with sockets, but for one per table: those grow with shards and
 *     data
 * @param rssBytes resident memory
 * @param heapBytes heap in use
 * @param directBytes memory outside of the heap that the JVM counts as buffers
 * @param diskBytes of the data directory
 */
public record ResourceSample(
    double second,
    String node,
    int start,
    double replicas,
    double threads,
    double files,
    double rssBytes,
    double heapBytes,
    double directBytes,
    double diskBytes) {}

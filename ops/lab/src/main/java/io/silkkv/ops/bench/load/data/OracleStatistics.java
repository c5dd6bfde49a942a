package io.silkkv.ops.bench.load.data;

import java.util.List;

/**
 * What the oracle found.
 *
 * @param mismatches answers that no order of the operations explains; each is a fault of the system
 * @param firstMismatches the first few, for people
 */
public record OracleStatistics(long readsChecked, long mismatches, List<String> firstMismatches) {}

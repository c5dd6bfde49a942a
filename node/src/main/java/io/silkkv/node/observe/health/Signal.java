package io.silkkv.node.observe.health;

import io.silkkv.node.cluster.leader.Verdicts;
import io.silkkv.node.observe.health.DelayWindow.Pattern;
import java.util.List;

/** The delays that nodes compare. A lack of CPU raises all of them, so its signal comes first. */
enum Signal {
  TIMER("cpu", "timers are late by", Pattern.STEADY, Pattern.BURSTS, Pattern.LONG_BURSTS),
  LOG_SYNC(Verdicts.DISK, "log syncs take", Pattern.STEADY, Pattern.BURSTS, Pattern.LONG_BURSTS),
  DISK_PROBE(Verdicts.DISK, "disk probes take", Pattern.FREQUENT),
  TABLE_READ(Verdicts.DISK, "reads of SST files take", Pattern.PERSISTENT, Pattern.READ_BURSTS),
  ROUND_TRIP(Verdicts.NETWORK, "round trips take", Pattern.UNBROKEN, Pattern.BURSTS);

  static final List<Signal> ALL = List.of(values());

  final String reason;
  final String phrase;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  final List<Pattern> patterns;

  Signal(String reason, String phrase, Pattern... patterns) {
    this.reason = reason;
    this.phrase = phrase;
    this.patterns = List.of(patterns);
  }
}

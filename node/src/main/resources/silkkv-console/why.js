// Slow periods and their causes, as `silkkv why` lists them.

import { $, chip, el, fill } from "./dom.js";
import { clock, count, plural, seconds, sentence, words } from "./format.js";

const CAUSES = {
  SLOW_DISK: "Slow disk",
  COMPACTION: "Compaction or a write stall",
  LACK_OF_CPU: "Lack of CPU",
  GARBAGE_COLLECTION: "Garbage collection",
  COLD_START: "Cold start",
  NETWORK: "Network",
  LEADER_CHANGE: "Leader change",
  SPLIT_OR_MOVE: "Split or move",
  HOT_KEY: "Hot key",
  OVERLOAD: "Overload",
};

const percent = (share) => `${Math.round(100 * share)}%`;

function keys(title, hot, unit) {
  const each = hot.flatMap((key, i) => [i ? ", " : "", key.key ? el("code", key.key) : "not shown", ` (${count(key.count)} ${unit})`]);
  return hot.length > 0 && el("div.muted", `${title}: `, each);
}

function harm(period) {
  return [
    `${count(period.calls)} calls`,
    period.slowCalls > 0 && `${count(period.slowCalls)} slow, the slowest ${seconds(period.slowestMillis / 1000)}`,
    period.refusedCalls > 0 && `${count(period.refusedCalls)} refused`,
  ].filter(Boolean).join(", ");
}

function periodEntry(period) {
  const causes = period.causes.map((finding, i, all) => el("div",
    chip(i || !CAUSES[finding.cause] ? "muted" : "warn", `${CAUSES[finding.cause] ?? "Undecided"} on ${finding.nodeId}`),
    " ", sentence(finding.evidence), all.length > 1 && el("span.muted", ` (${percent(finding.share)})`)));
  const stages = Object.entries(period.stages).filter(([, share]) => share >= 0.05).sort((a, b) => b[1] - a[1])
    .map(([stage, share]) => `${words(stage)} ${percent(share)}`).join(", ");
  const time = el("button.link", `${clock(period.fromMillis)} – ${clock(period.toMillis)}`);
  Object.assign(time.dataset, { from: period.fromMillis, to: period.toMillis });
  time.title = "Show this time";
  return el("div.entry", time, el("div", causes,
    el("div.muted", harm(period), stages && `; stages: ${stages}`),
    keys("Contended keys", period.contended, "conflicts"),
    keys("Busiest keys", period.busiest, "calls")));
}

export function showWhy(report) {
  const omitted = report.omittedPeriods > 0 ? `, and about ${count(report.omittedPeriods)} milder ones` : "";
  $("why-count").textContent = report.periods.length ? plural(report.periods.length, "slow period") + omitted : "";
  const busiest = keys("Busiest keys of the whole time", report.busiest, "calls");
  fill($("why"), [
    ...(report.periods.length ? report.periods.map(periodEntry).reverse() : [el("p.empty", "No slow period in this time.")]),
    busiest && el("div.entry", busiest),
    ...report.notes.map((note) => el("div.entry", el("span.warn", sentence(note)))),
  ]);
}

export const showWhyFailure = (text) => fill($("why"), [el("p.empty", text)]);

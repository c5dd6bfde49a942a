// Slow periods and their causes, as `silkkv why` lists them.

import { choice } from "./choice.js";
import { $, chip, el, fill, titled } from "./dom.js";
import { bytes, clock, count, plural, readable, seconds, sentence, times, words } from "./format.js";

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
  NO_QUORUM: "No quorum",
  OUTAGE: "Outage",
  HEAVY_CLIENT: "Heavy client",
  REPLICA_LAG: "Replica lag",
};

const ABSENCES = { DOWN: "was down", STOPPED: "was shut down", UNREACHABLE: "did not answer the other nodes" };

const isOutage = (period) => ["OUTAGE", "NO_QUORUM"].includes(period.causes[0]?.cause);
const heading = ({ cause, nodeIds }) => `${CAUSES[cause] ?? "Undecided"} ${cause === "NO_QUORUM" ? "without" : "on"} ${nodeIds.join(", ")}`;

const percent = (share) => `${Math.round(100 * share)}%`;

function keys(title, hot, unit) {
  const each = hot.flatMap((key, i) => [i ? ", " : "", key.key ? el("code", readable(key.key)) : "not shown", ` (${plural(key.count, unit)})`]);
  return hot.length > 0 && el("div.muted", `${title}: `, each);
}

const heaviest = (load) => load && el("div.muted", `Heaviest client: ${load.kind}s`,
  load.prefix && [" of ", el("code", readable(`${load.prefix.replace(/\.\.\.$/, "")}...`))], load.user && ` by user ${load.user}`, load.client && ` from ${load.client}`,
  ` (${plural(load.calls, "call")}, ${bytes(load.bytes)})`);

function harm(period) {
  const parts = [
    period.slowCalls > 0 && `${count(period.slowCalls)} slow, the slowest ${seconds(period.slowestMillis / 1000)} at a node`,
    period.refusedCalls > 0 && `${count(period.refusedCalls)} refused${period.slowCalls > 0 ? ", slow or not" : ""}`,
    period.pauseMillis > 0 && `a node stood still for ${seconds(period.pauseMillis / 1000)}, and calls on their way to it waited unmeasured`,
  ].filter(Boolean).join("; ");
  return `${plural(period.calls, "call")}${parts && `: ${parts}`}`;
}

/** A period grows while it lasts, and its bounds move a little with the nodes' clocks. */
export function isChosen({ fromMillis, toMillis }) {
  const { period } = choice();
  const middle = (period?.from + period?.to) / 2;
  return fromMillis <= middle && middle <= toMillis;
}

function periodEntry(period) {
  const causes = period.causes.map((finding, i, all) => el("div",
    chip(i || !CAUSES[finding.cause] ? "muted" : isOutage(period) ? "bad" : "warn", heading(finding)),
    " ", sentence(finding.evidence), all.length > 1 && el("span.muted", ` (${percent(finding.share)})`)));
  const stages = Object.entries(period.stages).filter(([, share]) => share >= 0.05).sort((a, b) => b[1] - a[1])
    .map(([stage, share]) => `${words(stage)} ${percent(share)}`).join(", ");
  const time = titled(el("button.link", times(period)), "Show this time and its calls");
  const entry = el(`div.entry.period.${isChosen(period) ? "chosen" : ""}`, time, el("div", causes,
    el("div.muted", harm(period), stages && `; stages: ${stages}`),
    heaviest(period.clients[0]),
    keys("Contended keys", period.contended, "conflict"),
    keys("Busiest keys", period.busiest, "call")));
  Object.assign(entry.dataset, { from: period.fromMillis, to: period.toMillis });
  return entry;
}

const missing = (span, text) => el("div.entry", el("span.muted", times(span)), el("span.warn", text));

function noPeriod(report) {
  if (report.complete && !report.absences.length) {
    return "No slow period in this time.";
  }
  return `Unknown: ${report.complete ? "not every node was up" : "the recordings are incomplete"}. Calls that are not recorded may have been slow.`;
}

/** @param none why there is no report, if there is none */
export function showWhy(report, none) {
  if (!report) {
    $("why-count").textContent = "";
    fill($("why"), [el("p.empty", none)]);
    return;
  }
  const omitted = report.omittedPeriods > 0 ? `, and about ${count(report.omittedPeriods)} milder ones` : "";
  const outages = report.periods.filter(isOutage).length;
  const slow = report.periods.length - outages;
  const found = [outages && plural(outages, "outage"), slow && plural(slow, "slow period")].filter(Boolean).join(", ") + omitted;
  $("why-count").textContent = `${found} until ${clock(report.toMillis)}`;
  const busiest = keys("Busiest keys of the whole time", report.busiest, "call");
  fill($("why"), [
    ...(report.periods.length ? report.periods.map(periodEntry).reverse() : [el("p.empty", noPeriod(report))]),
    ...report.absences.map((each) => missing(each, `${each.nodeId} ${ABSENCES[each.kind] ?? "has no recording"}`)).reverse(),
    ...report.unknown.map((span) => missing(span, "No recording covers this time")).reverse(),
    busiest && el("div.entry", busiest),
    ...report.notes.map((note) => el("div.entry", el("span.warn", sentence(note)))),
  ]);
}

// What happens in the cluster: the planner's steps, slow calls and events.

import { choice } from "./choice.js";
import { $, chip, el, emptyRow, fill, meter, titled } from "./dom.js";
import { eventText } from "./events.js";
import { bytes, clock, number, readable, seconds, sentence, span, times, words } from "./format.js";
import { gapsText } from "./marks.js";

const STEPS = 30;

const entry = (mark, title, detail) => el("div.entry", mark, el("div", title, detail && el("div.muted", readable(detail))));
const group = (title, entries) => (entries.length ? [el("h3", title), ...entries] : []);

function step(each, mark) {
  const copied = number(each.bytes) ? ` (${bytes(each.bytes)})` : "";
  return entry(mark, el("b", sentence(each.action) + copied), each.reason);
}

function placementState(report) {
  const [, tone, text] = [
    [!report, "muted", "Unknown"],
    [report?.alarms.length, "bad", "Stopped"],
    [report?.paused, "warn", "Paused"],
    [report?.underWay.length, "accent", "Moving"],
    [number(report?.watchingMillis), "muted", `Watching for ${span(report?.watchingMillis)}`],
    [true, "good", "At rest"],
  ].find(([holds]) => holds);
  return chip(tone, text);
}

export function showPlacement({ placement: report, placementProblem }) {
  fill($("placement-state"), [placementState(report), report && el("span.muted", ` planned by ${report.coordinatorNodeId}`)]);
  if (!report) {
    const why = placementProblem ? `Unknown: the coordinator does not answer (${placementProblem}).` : "Asking the coordinator.";
    fill($("placement"), [el("p.empty", why)]);
    return;
  }
  const entries = [
    ...group("Under way", report.underWay.map((each) => step(each, chip("accent", "now")))),
    ...group(report.paused ? "Would come next" : "Next", report.planned.slice(0, STEPS).map((each) => step(each))),
    ...group("Notes", report.notes.map((note) => entry(null, el(note.important ? "span.warn" : "span", sentence(note.text))))),
    ...group("Lately", report.recent.slice(-STEPS).reverse().map((each) =>
      step(each, number(each.unixMillis) > 0 && el("span.muted", clock(each.unixMillis))))),
  ];
  fill($("placement"), entries.length ? entries : [el("p.empty", "Nothing needs to move.")]);
}

/** A line of the slow log is in logfmt, and its quoted values hold no quote. */
function slowRow({ nodeId, line, unixMillis }) {
  const fields = new Map([...line.matchAll(/(\w+)=(?:"([^"]*)"|(\S*))/g)].map((m) => [m[1], m[2] ?? m[3]]));
  const stages = [...fields]
    .filter(([name]) => name.endsWith("_ms") && name !== "total_ms")
    .map(([name, millis]) => ({ name: words(name.slice(0, -3)), seconds: millis / 1000 }))
    .sort((a, b) => b.seconds - a.seconds);
  const total = fields.get("total_ms") / 1000;
  const key = readable(fields.get("key") ?? "");
  const outcome = fields.get("outcome");
  const failure = outcome !== "ok" && `${outcome === "deadline_exceeded" ? "timed out" : words(outcome)}, `;
  const origin = ["shard", "client", "user", "trace"].filter((name) => fields.has(name)).map((name) => `${name} ${fields.get(name)}`);
  return el("tr",
    el("td.muted", clock(unixMillis)),
    el("td", nodeId),
    titled(el("td", words(fields.get("call")), fields.has("keys") && el("span.muted", ` ×${fields.get("keys")}`)), origin.join("\n")),
    titled(el("td.key", el("code", key)), key),
    el(failure ? "td.n.bad" : "td.n", failure, seconds(total)),
    titled(
      el("td", el("div.usage", meter(stages[0].seconds / total, "amber"), stages[0].name)),
      stages.map((stage) => `${stage.name}: ${seconds(stage.seconds)}`).join("\n")));
}

function eventEntry(reported) {
  const [title, detail] = eventText(reported);
  return entry(el("span.muted", clock(reported.event.unixMillis)), el("b", title), detail);
}

/**
 * @param history null if there is none
 * @param none why not
 */
export function showLogs(history, { keysShown }, none) {
  const { period } = choice();
  const [from, to] = period ? [period.from, period.to] : [history?.fromMillis, history?.toMillis];
  const gaps = history?.gaps.filter((gap) => gap.toMillis > Number(from) && gap.fromMillis < Number(to)) ?? [];
  const unknown = !history ? none : gaps.length > 0 && `Unknown for ${gapsText(gaps)}: there is no recording.`;
  const time = history && times({ fromMillis: from, toMillis: to });
  const calls = history?.slowCalls.map(slowRow) ?? [];
  const events = history?.events.map(eventEntry) ?? [];
  $("slow-hint").textContent = [time && `The slowest of ${time}`, !keysShown && "Keys need the role admin"].filter(Boolean).join(" · ");
  $("events-hint").textContent = time;
  fill($("slow"), [(unknown || !calls.length) && emptyRow(6, unknown || "The nodes recorded no slow call."), ...calls]);
  fill($("events"), [(unknown || !events.length) && el("p.empty", unknown || "The nodes recorded no event."), ...events]);
}

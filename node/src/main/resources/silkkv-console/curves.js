// Latency and calls over time, what disks, CPUs and the collector do meanwhile, and the events.

import { choice } from "./choice.js";
import { $, el, fill } from "./dom.js";
import { brief, bytes, clock, count, number, policyText, rate, seconds } from "./format.js";
import { gapsText, placeMarks } from "./marks.js";
import { axis, color, decadeAxis, figure, fromZero, logarithmic, valueAxis } from "./plot.js";

const cpus = (value) => (number(value) === null ? "–" : String(Number(Number(value).toFixed(2))));
const percent = (value) => (number(value) === null ? "–" : `${Math.round(100 * value)}%`);

const CHARTS = [
  {
    caption: "Latency", format: seconds, least: 0.001, log: true, events: true,
    lines: [
      { key: "write_p99", label: "Write p99", tone: "accent" },
      { key: "read_p99", label: "Read p99", tone: "teal" },
      { key: "write_p50", label: "Write p50", tone: "accent", dashed: true },
      { key: "read_p50", label: "Read p50", tone: "teal", dashed: true },
    ],
  },
  {
    caption: "Disk traffic", format: rate, least: 1e6,
    lines: [
      { key: "client_rate", label: "Clients", tone: "accent", area: true },
      { key: "background_rate", label: "Background", tone: "amber", area: true },
      // Limits are only named: drawn, they would look like traffic and flatten it.
      { key: "device_rate", label: "Capacity", tone: "muted", limit: true },
      { key: "internal_rate", label: "Allowed", tone: "muted", limit: true },
    ],
  },
  {
    caption: "Compaction backlog", format: bytes, least: 2 ** 20, binary: true,
    lines: [{ key: "debt", label: "Backlog", tone: "amber", area: true }],
  },
  {
    caption: "Calls per second", format: count, ticks: brief, least: 10,
    lines: [
      { key: "writes", label: "Writes", tone: "accent", area: true },
      { key: "reads", label: "Reads", tone: "teal", area: true },
      { key: "failures", label: "Failed", tone: "bad" },
    ],
  },
  {
    caption: "CPUs", format: cpus, least: 1,
    lines: [
      { key: "cpu_used", label: "Used", tone: "accent", area: true },
      { key: "cpu_limit", label: "Allowed", tone: "muted", limit: true },
    ],
  },
  {
    caption: "Time lost to pauses", format: percent, least: 0.1,
    lines: [
      { key: "cpu_wait", label: "No CPU", tone: "bad" },
      { key: "gc", label: "GC", tone: "amber", area: true },
    ],
  },
  {
    caption: "Longest GC pause", format: seconds, least: 0.01,
    lines: [{ key: "longest_gc", label: "Pause", tone: "amber" }],
  },
  {
    caption: "Fsync time", format: seconds, least: 0.001, log: true,
    lines: [
      { key: "fsync", label: "Raft log", tone: "accent" },
      { key: "disk_probe", label: "Probe", tone: "muted", dashed: true },
    ],
  },
];

const TIME_STEPS = [60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 21600];

/** What is marked beside the curves. The gaps are those of the nodes that are drawn. */
let marked = { events: [], periods: [], gaps: [] };

const isPartial = (millis) => marked.gaps.some((gap) => gap.fromMillis < millis && millis <= gap.toMillis);

/** A value between two gaps has no line, so it gets a dot. */
const lonely = (plot, series) =>
  plot.data[series].flatMap((value, i, all) => (value !== null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function create(chart) {
  const legend = el("div.legend");
  const when = el("span.muted");
  const showValues = (plot) => {
    const pointed = plot.cursor.idx ?? null;
    const at = pointed ?? plot.data[0].length - 1;
    const millis = Math.round(1000 * plot.data[0][at]);
    when.textContent = pointed === null || !millis ? "" : ` at ${clock(millis)}`;
    fill(legend, chart.lines.map((line, i) => {
      const mark = el(line.dashed ? "i.dashed" : "i");
      mark.style.color = `var(--${line.tone})`;
      const value = plot.data[i + 1][at] ?? null;
      return el("span", !line.limit && mark, line.label, el("b", value !== null && isPartial(millis) && "≥ ", chart.format(value)));
    }));
  };
  const marks = el("div.marks");
  const { place, plot } = figure($("charts"), [chart.caption, when], {
    height: 130,
    padding: [12, 8, 0, 0],
    cursor: { y: false, drag: { x: false }, points: { show: false }, sync: { key: "time" } },
    scales: { y: (chart.log ? logarithmic : fromZero)(chart.least) },
    axes: [
      axis({
        size: 26, gap: 8, space: 44, incrs: TIME_STEPS, grid: { show: false },
        values: (_, ticks) => ticks.map((tick) => clock(1000 * tick).slice(-8, -3)),
      }),
      chart.log ? decadeAxis(chart.format) : valueAxis(chart.ticks ?? chart.format, chart.binary),
    ],
    series: [{}, ...chart.lines.map((line) => ({
      show: !line.limit,
      stroke: color(line.tone),
      fill: line.area ? color(line.tone, 0.12) : undefined,
      width: line.dashed ? 1 : 1.5,
      dash: line.dashed ? [3, 3] : undefined,
      points: { show: false, filter: lonely, size: 3 },
    }))],
    hooks: {
      setCursor: [showValues],
      setData: [showValues],
      draw: [(drawn) => placeMarks(marks, drawn, { ...marked, events: chart.events ? marked.events : [] })],
    },
  });
  plot.over.append(marks);
  place.append(legend);
  return plot;
}

const plots = CHARTS.map(create);

export function showScope(view, chosen) {
  const option = (value, text) => Object.assign(el("option", text), { value });
  fill($("chosen"), [option("", "All nodes"), ...view.nodes.map((node) => option(node.nodeId, node.nodeId))]);
  $("chosen").value = chosen;
  const policy = view.nodes.find((node) => node.nodeId === chosen)?.status?.io?.policy;
  $("scope").textContent = chosen ? policyText(policy ?? "") : "Times of the slowest node; all else summed";
}

/** A new cluster's curves begin with it, as long as that leaves a minute. */
function points({ curves, fromMillis, toMillis, periodMillis }) {
  const kept = Math.ceil(Math.max(60_000, toMillis - fromMillis) / periodMillis) + 1;
  const values = (key) => curves[key]?.values.slice(-kept).map(number) ?? [];
  return { values, times: values("reads").map((_, at, all) => (toMillis - (all.length - 1 - at) * periodMillis) / 1000) };
}

/**
 * @param history null if there is none
 * @param none why not
 */
export function showCurves(history, periods, none) {
  const { node } = choice();
  const gaps = history?.gaps.filter((gap) => !node || gap.nodeId === node) ?? [];
  marked = { events: history?.events ?? [], periods, gaps };
  const { values, times } = history ? points(history) : { values: () => [], times: [] };
  const known = values("reads").some((value) => value !== null);
  const note = !history ? none
    : !gaps.length ? ""
    : !known ? `Unknown: no figures of this time from ${node || "any node"}.`
    : `Hatched: no figures from ${gapsText(gaps)}.${node ? "" : " Curves there are those of the other nodes."}`;
  Object.assign($("gaps"), { textContent: note, hidden: !note });
  CHARTS.forEach((chart, i) => plots[i].setData([times, ...chart.lines.map((line) => values(line.key))]));
}

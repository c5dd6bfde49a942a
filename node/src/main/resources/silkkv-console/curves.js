// Latency and calls over time, what disks, CPUs and the collector do meanwhile, and the events.

import { $, el, fill } from "./dom.js";
import { eventText } from "./events.js";
import { brief, bytes, clock, count, number, rate, seconds } from "./format.js";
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
      { key: "failures", label: "Refused", tone: "bad" },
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

/** Events as { seconds, title }, and slow periods as { from, to } in seconds. */
let marks = [];
let periods = [];

/** Outside the curves: slow periods as bars below them, and events as triangles above. */
function drawMarks(plot, withEvents) {
  const { ctx, bbox: { left, top, width, height } } = plot;
  const x = (time) => plot.valToPos(time, "x", true);
  const size = 4 * devicePixelRatio;
  ctx.save();
  ctx.beginPath();
  ctx.rect(left, 0, width, top + height + 2 * size);
  ctx.clip();
  ctx.fillStyle = color("bad", 0.7)();
  periods.forEach(({ from, to }) => ctx.fillRect(x(from), top + height + size / 2, Math.max(size / 2, x(to) - x(from)), size * 0.75));
  ctx.fillStyle = color("muted")();
  let free = -Infinity;
  for (const at of withEvents ? marks.map((mark) => x(mark.seconds)).sort((a, b) => a - b) : []) {
    // One triangle stands for all the events that it would touch.
    if (at >= free) {
      ctx.fill(new Path2D(`M${at - size} ${top - 1.75 * size}h${2 * size}l${-size} ${1.5 * size}z`));
      free = at + 2.5 * size;
    }
  }
  ctx.restore();
}

/** The events whose marks are under the pointer. */
const pointedMarks = (plot) =>
  marks.filter((mark) => Math.abs(plot.valToPos(mark.seconds, "x") - plot.cursor.left) < 10).map((mark) => mark.title);

/** A value between two gaps has no line, so it gets a dot. */
const lonely = (plot, series) =>
  plot.data[series].flatMap((value, i, all) => (value !== null && all[i - 1] == null && all[i + 1] == null ? [i] : []));

function create(chart) {
  const legend = el("div.legend");
  const when = el("span.muted");
  const showValues = (plot) => {
    const pointed = plot.cursor.idx ?? null;
    const at = pointed ?? plot.data[0].length - 1;
    when.textContent = pointed === null ? "" : ` at ${clock(1000 * plot.data[0][at])}`;
    plot.over.title = pointed === null ? "" : pointedMarks(plot).slice(0, 8).join("\n");
    fill(legend, chart.lines.map((line, i) => {
      const mark = el(line.dashed ? "i.dashed" : "i");
      mark.style.color = `var(--${line.tone})`;
      return el("span", !line.limit && mark, line.label, el("b", chart.format(plot.data[i + 1][at])));
    }));
  };
  const { place, plot } = figure($("charts"), [chart.caption, when], {
    height: 130,
    padding: [8, 8, 0, 0],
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
    hooks: { setCursor: [showValues], setData: [showValues], drawAxes: [(drawn) => drawMarks(drawn, chart.events)] },
  });
  place.append(legend);
  return plot;
}

const plots = CHARTS.map(create);

export function showChoice(view, chosen) {
  const option = (value, text) => Object.assign(el("option", text), { value });
  fill($("chosen"), [option("", "All nodes"), ...view.nodes.map((node) => option(node.nodeId, node.nodeId))]);
  $("chosen").value = chosen;
  const policy = view.nodes.find((node) => node.nodeId === chosen)?.status?.io?.policy;
  $("scope").textContent = chosen ? (policy ? `I/O policy ${policy}` : "") : "Times of the slowest node; all else summed";
}

/**
 * @param shown has curves that end at its endMillis, its events, and its slow periods
 * @param trimmed whether the time before the first value is left out, as long as a minute remains
 */
export function showCurves({ curves, endMillis, periodMillis, events, slowPeriods }, trimmed) {
  marks = events.map((each) => ({ seconds: each.event.unixMillis / 1000, title: eventText(each)[0] }));
  periods = slowPeriods.map((period) => ({ from: period.fromMillis / 1000, to: period.toMillis / 1000 }));
  const calls = curves.reads?.values.map(number) ?? [];
  const first = trimmed ? Math.max(0, Math.min(calls.findIndex((value) => value !== null), calls.length - 60000 / periodMillis)) : 0;
  const times = calls.slice(first).map((_, at, all) => (endMillis - (all.length - 1 - at) * periodMillis) / 1000);
  CHARTS.forEach((chart, i) => {
    plots[i].setData([times, ...chart.lines.map((line) => curves[line.key]?.values.slice(first).map(number) ?? [])]);
  });
}

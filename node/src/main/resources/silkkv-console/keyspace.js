// The shards in key order, by size and by load. The charts show all; the table a part of them.

import { $, chip, el, fill, spanning, titled } from "./dom.js";
import { brief, bytes, characters, count, keyText, parseKey, plural } from "./format.js";
import { axis, color, figure, fromZero, valueAxis } from "./plot.js";

const ROWS = 50;
const LABEL_WIDTH = 12;
const HINT = "Point at a shard. Drag to zoom in, double-click to zoom out.";

let shards = [];
let silent = new Set();
let keysShown = false;
/** The positions that the charts show; null for all. */
let zoom = null;

const startOf = (shard) => (shard.position === 0 ? "(first key)" : keysShown ? keyText(shard.start) : "(hidden)");

/** In letters, roughly. */
const widthOf = (character) => (character[0] === "\\" ? character.length : character > "\u2000" ? 2 : 1);

/** Labels leave out what all of them begin with: the rest tells them apart. */
function labels(plot, ticks) {
  const texts = ticks.map((tick) => characters(keyText(shards[tick]?.start ?? "")));
  const keys = texts.filter((text) => text.length);
  let shared = 0;
  while (keys.length > 1 && shared < keys[0].length && keys[0][shared] === keys.at(-1)[shared]) {
    shared++;
  }
  const skip = shared > 6 ? shared - 2 : 0;
  return texts.map((text) => {
    let room = LABEL_WIDTH;
    const kept = text.slice(skip).filter((each) => (room -= widthOf(each)) >= 0);
    return kept.length ? `${skip ? "…" : ""}${kept.join("")}${room < 0 ? "…" : ""}` : "";
  });
}

function point(plot) {
  const shard = shards[plot.cursor.idx];
  const next = shards[plot.cursor.idx + 1];
  fill($("pointed"), !shard ? [HINT] : [
    `Shard ${shard.shardId}: ${bytes(shard.bytes)}, ${count(shard.load)} calls/s, from `,
    el("code", startOf(shard)), ...(next ? [" to ", el("code", startOf(next))] : []),
  ]);
}

function select(plot) {
  if (plot.select.width > 0) {
    const position = (left) => Math.min(shards.length - 1, Math.max(0, Math.round(plot.posToVal(left, "x"))));
    zoom = [position(plot.select.left), position(plot.select.left + plot.select.width)];
    plots.forEach((each) => each.setSelect({ width: 0, height: 0 }, false));
    draw();
  }
}

const bounds = () => zoom ?? [0, shards.length - 1];
const visible = () => shards.slice(bounds()[0], bounds()[1] + 1);

const create = (caption, tone, scale, valuesAxis, keyAxis) =>
  figure($("key-charts"), caption, {
    height: keyAxis.show ? 96 : 76,
    padding: [6, 8, keyAxis.show ? 0 : 6, 0],
    cursor: { y: false, drag: { setScale: false }, points: { show: false }, sync: { key: "keys" } },
    scales: { x: { time: false, range: () => [bounds()[0] - 0.5, bounds()[1] + 0.5] }, y: scale },
    axes: [axis({ grid: { show: false }, size: 26, gap: 8, ...keyAxis }), valuesAxis],
    series: [{}, { fill: color(tone), width: 0, points: { show: false }, paths: uPlot.paths.bars({ size: [0.86, 96, 1] }) }],
    hooks: { setCursor: [point], setSelect: [select] },
  }).plot;

const STEPS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 20000, 100000];
const plots = [
  create("Size", "accent", fromZero(2 ** 20), valueAxis(bytes, true), { show: false }),
  create("Calls per second", "teal", fromZero(10), valueAxis(brief), { show: true, space: 92, incrs: STEPS, values: labels }),
];

function replicas(shard) {
  return shard.nodeIds.flatMap((id) => {
    const leads = id === shard.leaderNodeId;
    const tone = silent.has(id) ? "bad" : leads ? "" : "muted";
    const role = silent.has(id) ? " (silent)" : leads && " (leads)";
    return [el(`${leads ? "b" : "span"}.${tone}`, id, role), " "];
  });
}

const row = (shard, holdsKey) =>
  el(holdsKey ? "tr.chosen" : "tr",
    titled(el("td", shard.shardId, holdsKey && [" ", chip("accent", "has the key")]), `Raft group ${shard.group}`),
    titled(el("td.key", el(shard.start ? "code" : "span.muted", startOf(shard))), startOf(shard)),
    el("td.n", bytes(shard.bytes)),
    el("td.n", count(shard.load)),
    el("td", replicas(shard), shard.byHand && titled(chip("muted", "pinned"), "Placed by hand, until silkkv placement release")));

function list() {
  const sought = parseKey($("find").value);
  const order = $("order").value;
  const holder = sought && shards.findLast((shard) => shard.start <= sought);
  const found = sought ? shards.filter((shard) => shard !== holder && shard.start.startsWith(sought)) : visible();
  if (order !== "position") {
    found.sort((a, b) => b[order] - a[order]);
  }
  if (holder) {
    found.unshift(holder);
  }
  const more = found.length - ROWS;
  fill($("shards"), [
    ...found.slice(0, ROWS).map((shard) => row(shard, shard === holder)),
    more > 0 && el("tr", spanning(el("td.muted", `and ${count(more)} more: zoom in${keysShown ? ", or find a key" : ""}`), 5)),
  ]);
  $("shard-count").textContent = [
    (zoom || sought ? `${count(found.length)} of ` : "") + plural(shards.length, "shard"),
    storedData().bytes === null ? "not measured" : storedData().whole && storedData().bytes === 0 && "no data yet",
    !keysShown && "keys need the role admin",
  ].filter(Boolean).join(", ");
}

function draw() {
  const positions = shards.map((shard) => shard.position);
  plots[0].setData([positions, shards.map((shard) => shard.bytes)]);
  plots[1].setData([positions, shards.map((shard) => shard.load)]);
  list();
}

/** Of one replica of each shard. The bytes are null when nothing is measured. */
export const storedData = () => ({
  bytes: shards.some((shard) => shard.measured) ? shards.reduce((sum, shard) => sum + shard.bytes, 0) : null,
  whole: shards.every((shard) => shard.measured),
});

export function showShards(given, view) {
  keysShown = view.keysShown;
  $("find").hidden = !keysShown;
  silent = new Set(view.nodes.filter((node) => node.failure).map((node) => node.nodeId));
  shards = given.map((shard, position) => ({
    ...shard,
    position,
    start: atob(shard.start),
    bytes: shard.measured ? Number(shard.bytes) : null,
    load: shard.measured ? shard.readsPerSecond + shard.writesPerSecond : null,
  }));
  zoom = zoom?.[1] < shards.length ? zoom : null;
  draw();
}

$("pointed").textContent = HINT;
$("find").addEventListener("input", list);
$("order").addEventListener("change", list);
$("key-charts").addEventListener("dblclick", () => {
  zoom = null;
  draw();
});

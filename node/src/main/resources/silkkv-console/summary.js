// The first line of the page: whether all is well, and the main figures.

import { $, el, fill } from "./dom.js";
import { bytes, count, number, plural, seconds, sentence, span } from "./format.js";
import { stateOf } from "./nodes.js";

function verdict(view) {
  const states = view.nodes.map((node) => ({ node, ...stateOf(node) }));
  const ailing = states.filter((state) => state.tone === "bad" || state.tone === "warn");
  const named = ailing.slice(0, 2).map((state) => `${state.node.nodeId}: ${state.text.toLowerCase()}`);
  const reasons = [
    view.leaderlessShards > 0 && `${plural(view.leaderlessShards, "shard")} without a leader`,
    view.metaLeaderless && "no meta leader",
    ...(ailing.length > 2 ? [`${ailing.length} nodes need attention`] : named),
    view.degradedShards > 0 && `${plural(view.degradedShards, "shard")} short of a replica`,
    view.placement?.alarms.length > 0 && "placement has stopped",
  ].filter(Boolean).join(" · ");
  if (view.leaderlessShards > 0) {
    return ["bad", view.leaderlessShards === view.shards ? "Unavailable" : "Partly unavailable", reasons];
  }
  if (reasons) {
    return ["warn", "Degraded", reasons];
  }
  return view.nodes.every((node) => node.answers)
    ? ["good", "Healthy", "Every node answers, and every shard has a leader"]
    : ["muted", "Checking", "Waiting for nodes to answer"];
}

/** The age of the last backup and restore point, by the node with the newest copy of their dates. */
function backups(view) {
  const [dates] = view.nodes.map((node) => node.status?.backups).filter(Boolean).sort((a, b) => b.version - a.version);
  return [["backup", dates?.backupUnixMillis], ["restore point", dates?.pointUnixMillis]]
    .filter(([, taken]) => taken > 0)
    .map(([kind, taken]) => `Last ${kind} ${span(Math.max(0, view.unixMillis - taken))} ago`)
    .join(" · ");
}

const tile = (name, value, detail) => el("div.card", el("h3", name), el("strong", value), el("span.muted", detail));

/** Calls and their latency now. Where a node's figures are missing, the others' are a lower bound. */
function load({ nodes, leaderlessShards }) {
  const missing = nodes.filter((node) => number(node.now.reads) === null).map((node) => node.nodeId);
  const values = (key) => nodes.map((node) => number(node.now[key])).filter((value) => value !== null);
  const sum = (key) => values(key).reduce((total, value) => total + value, 0);
  const highest = (key) => (values(key).length ? Math.max(...values(key)) : null);
  const figure = (name, value, format, detail) =>
    !missing.length ? tile(name, format(value), detail)
    : tile(name, value ? `≥ ${format(value)}` : "Unknown", `no figures from ${missing.length > 2 ? `${missing.length} nodes` : missing.join(", ")}`);
  const latency = (name, key) =>
    figure(`${name} p99`, highest(`${key}_p99`), seconds, sum(`${key}s`) ? `p50 ${seconds(highest(`${key}_p50`))}` : `no ${key}s`);
  const calls = sum("reads") + sum("writes");
  const share = (key) => Math.round((100 * sum(key)) / calls);
  const mix = calls ? `${share("writes")} % writes${share("failures") ? `, ${share("failures")} % fail` : ""}` : leaderlessShards ? "none answered" : "idle";
  return [figure("Calls per second", calls, count, mix), latency("Write", "write"), latency("Read", "read")];
}

export function showSummary(view, data) {
  const [tone, word, reasons] = verdict(view);
  const up = view.nodes.filter((node) => node.answers).length;
  fill($("summary"), [
    el(`div.card.verdict.${tone}`, el("h3", "Cluster"), el("strong", word), el("span.muted", reasons), el("div.muted", backups(view))),
    tile("Nodes", `${up} of ${view.nodes.length}`, `as ${view.nodeId} sees it`),
    tile("Data", data.bytes === null ? "Unknown" : `${data.whole ? "" : "≥ "}${bytes(data.bytes)}`, `in ${plural(view.shards, "shard")}`),
    ...load(view),
  ]);
  fill($("alarms"), (view.placement?.alarms ?? []).map((alarm) => el("p.banner.bad", sentence(alarm))));
  const versions = [...new Set(view.nodes.map((node) => node.status?.version).filter(Boolean))];
  const version = versions.length > 1 ? `${versions.length} versions` : versions[0];
  const where = [`cluster ${view.clusterId.slice(0, 8)}`, version, `seen from ${view.nodeId}`];
  $("where").textContent = where.filter(Boolean).join(", ");
  $("where").title = view.clusterId;
  document.title = `${word} · SilkKV`;
}

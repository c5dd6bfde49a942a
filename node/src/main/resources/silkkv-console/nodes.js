// The table of nodes, each with its volumes and what ails it.

import { $, chip, el, fill, meter, spanning, titled } from "./dom.js";
import { bytes, clock, count, number, plural, rate, seconds, sentence, span, words } from "./format.js";

const COLUMNS = 11;
const VOLUME_TONES = { OK: "good", FULL: "bad", FAILING: "bad", DEAD: "bad", DRAINING: "accent", DRAINED: "muted" };

const stalled = (status) => status?.groups?.filter((group) => number(group.stalledMillis)) ?? [];
const leaderless = (status) => status?.groups?.filter((group) => number(group.leaderlessMillis)) ?? [];

/** The worst that can be said of a node. */
export function stateOf({ failure, silence, answers, draining, status }) {
  const volume = status?.volumes?.find((each) => !["OK", "DRAINING", "DRAINED"].includes(each.state));
  const [, tone, text] = [
    [silence?.kind === "HEARD_ELSEWHERE", "bad", "Unreachable"],
    [failure, "bad", "Down"],
    [!answers, "muted", "Asking"],
    [status?.fault, "bad", "Fault"],
    [status?.disk?.full, "bad", "Disk full"],
    [stalled(status).length, "bad", "Writes stalled"],
    [!status?.ready, "warn", "Not ready"],
    [status?.groups?.some((group) => group.role === "LEADER" && !group.whole), "warn", "Data missing"],
    [leaderless(status).length, "warn", "Leader missing"],
    [status?.disk?.slow, "warn", "Disk slow"],
    [status?.health?.slow === "cpu", "warn", "CPU slow"],
    [status?.health?.slow === "network", "warn", "Network slow"],
    [status?.health?.slow === "writes", "warn", "Refuses writes"],
    [status?.health?.cutOffFrom?.length, "warn", "Link cut"],
    [status?.overloaded, "warn", "Overloaded"],
    [volume, "warn", `Volume ${words(volume?.state ?? "")}`],
    [draining, "accent", "Draining"],
    [true, "good", "Ready"],
  ].find(([holds]) => holds);
  return { tone, text };
}

function usage(disk) {
  if (!number(disk?.totalBytes)) {
    return el("td.muted", "–");
  }
  const used = 1 - disk.freeBytes / disk.totalBytes;
  const tone = disk.full ? "bad" : used > 0.85 ? "warn" : "accent";
  const cell = el("td", el("div.usage", meter(used, tone), el("span.muted", `${bytes(disk.freeBytes)} free`)));
  return titled(cell, `${Math.round(100 * used)} % of ${bytes(disk.totalBytes)} used`);
}

function volumeRow(volume) {
  const facts = [
    `${plural(Number(volume.tables), "SST file")} of ${bytes(volume.tableBytes)}`,
    number(volume.copyBytes) && `${bytes(volume.copyBytes)} in copies`,
    number(volume.deviceRate) && `capacity ${rate(volume.deviceRate)}`,
    `${Math.round(100 * volume.busy)} % busy`,
  ];
  return el("tr.detail",
    el("td.words", el("code", volume.path)),
    el("td", chip(VOLUME_TONES[volume.state] ?? "warn", volume.state === "OK" ? "OK" : sentence(words(volume.state)))),
    spanning(el("td.n.muted", facts.filter(Boolean).join(" · ")), COLUMNS - 3),
    usage(volume.disk));
}

/** Who has heard a node last, and when. */
function silenceText({ silence: { kind, witness, millisAgo, failingMillis }, failure }, view) {
  const time = clock(view.unixMillis - millisAgo);
  const known = {
    AT_LEAST: `Silent for at least ${span(millisAgo)}: ${witness} has missed it since ${time}`,
    AT_MOST: `Silent for up to ${span(millisAgo)}: ${witness} last heard it at ${time}`,
    CONFIRMED: `Silent for ${span(millisAgo)}: ${witness} last heard it at ${time}`,
    HEARD_ELSEWHERE: `Out of ${view.nodeId}'s reach for at least ${span(failingMillis)}, but ${witness} heard it at ${time}`,
  }[kind];
  return `${known}. ${view.nodeId} gets: ${failure}`;
}

/** What a node says of itself, with the time at which it began to, if that is known. */
function symptoms({ nodeId, status }, view) {
  const since = (kind) => {
    const began = view.recent.events.find((each) => each.nodeId === nodeId && each.event.kind === kind);
    return began ? ` since ${clock(began.event.unixMillis)}` : "";
  };
  const { detail, cutOffFrom } = status.health ?? {};
  const said = (text, kind) => text && `${nodeId} reports${since(kind)}: ${text}`;
  const unheard = leaderless(status);
  const longest = Math.max(...unheard.map((group) => group.leaderlessMillis));
  return [
    said(status.fault),
    ...stalled(status).map((group) => said(`group ${group.number} has committed nothing for ${span(group.stalledMillis)}`)),
    said(unheard.length && `it has heard no leader of group ${unheard.map((group) => group.number).join(", ")} for ${span(longest)}`),
    said(detail, "node_slow"),
    said(cutOffFrom?.length && `it cannot reach ${cutOffFrom.join(", ")}`, "link_cut"),
    ...status.problems.map((problem) => said(problem)),
  ].filter(Boolean);
}

function rows(node, view, placed, chosen, mixedVersions) {
  const { tone, text } = stateOf(node);
  const { now, answers } = node;
  const name = titled(el("button.link", node.nodeId), "Draw this node's figures");
  name.dataset.node = node.nodeId;
  const about = [node.address, placed?.zone, mixedVersions && node.status?.version].filter(Boolean).join(" · ");
  const late = answers && node.ageMillis > view.refreshMillis + 1000 && `Its last answer to ${view.nodeId} is ${span(node.ageMillis)} old`;
  const problems = [late, node.failure && silenceText(node, view), ...(answers ? symptoms(node, view) : [])].filter(Boolean);
  return [
    el(`tr.${answers ? "" : "silent"}.${node.nodeId === chosen ? "chosen" : ""}`,
      el("td", name, " ", el("span.muted", about)),
      el("td", chip(tone, text)),
      [
        span(node.status?.uptimeMillis),
        count(node.replicas),
        count(answers ? node.leads : null),
        bytes(placed?.bytes),
        count(Number(now.reads) + Number(now.writes)),
        seconds(now.write_p99),
        seconds(now.read_p99),
        bytes(now.debt),
      ].map((figure) => el("td.n", figure)),
      usage(node.status?.disk)),
    ...problems.map((problem) => el("tr.detail", spanning(el(`td.words.${tone === "bad" ? "bad" : "warn"}`, problem), COLUMNS))),
    ...(node.status?.volumes ?? []).map(volumeRow),
  ];
}

export function showNodes(view, chosen, measured) {
  // The coordinator counts a shard that it has not measured as empty.
  const placed = new Map(view.placement?.nodes.map((node) => [node.nodeId, { ...node, bytes: measured ? node.bytes : null }]));
  const mixed = new Set(view.nodes.map((node) => node.status?.version).filter(Boolean)).size > 1;
  const well = (node) => Number(!["bad", "warn"].includes(stateOf(node).tone));
  // In a long table, those that need attention come first.
  const nodes = view.nodes.length > 12 ? [...view.nodes].sort((a, b) => well(a) - well(b)) : view.nodes;
  fill($("nodes"), nodes.flatMap((node) => rows(node, view, placed.get(node.nodeId), chosen, mixed)));
}

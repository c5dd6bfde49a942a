// The node and the time that the page shows. They live in its URL, so that it can be shared.

import { $ } from "./dom.js";

const LENGTHS = new Map([["5m", 300_000], ["15m", 900_000], ["1h", 3_600_000], ["6h", 21_600_000], ["24h", 86_400_000]]);

/** The nodes' memory has this much, which comes with each view of the present. */
const RECENT = "5m";

/** Null for what is no time, such as a year that is still being typed. */
function parseTime(text) {
  const millis = Date.parse(text);
  return millis >= Date.UTC(2000) && millis < Date.UTC(2200) ? millis : null;
}

/** Times are by the node's clock. An `until` of null follows the present; `period` is a slow period, or null. */
export function choice() {
  const query = new URLSearchParams(location.search);
  const [from, to] = [parseTime(query.get("from")), parseTime(query.get("to"))];
  return {
    node: query.get("node") ?? "",
    length: LENGTHS.has(query.get("length")) ? query.get("length") : RECENT,
    until: parseTime(query.get("until")),
    period: from && to >= from ? { from, to } : null,
  };
}

export const lengthMillis = () => LENGTHS.get(choice().length);

/** Whether the chosen time ends with the present. A time that is yet to end does so until then. */
export const follows = (now) => (choice().until ?? Infinity) >= now;

export const isRecent = (now) => follows(now) && choice().length === RECENT;

export function pastQuery() {
  const { node, until, period } = choice();
  return new URLSearchParams({ node, millis: lengthMillis(), ...(until && { until }), ...period });
}

const listeners = [];

export const onChoice = (listener) => listeners.push(listener);

function showChoice() {
  const { length, until, period } = choice();
  $("length").value = length;
  $("now").hidden = until === null && period === null;
  // Setting it would disturb the typing.
  if (document.activeElement !== $("until")) {
    $("until").value = until ? new Date(until - 60_000 * new Date(until).getTimezoneOffset()).toISOString().slice(0, 16) : "";
  }
}

function changed() {
  showChoice();
  listeners.forEach((listener) => listener());
}

/** Changes a part of the choice. */
export function choose(change, how = "pushState") {
  const { node, length, until, period } = { ...choice(), ...change };
  const iso = (millis) => millis && new Date(millis).toISOString();
  const parts = { node, length: length !== RECENT && length, until: iso(until), from: iso(period?.from), to: iso(period?.to) };
  const query = new URLSearchParams(Object.entries(parts).filter(([, value]) => value)).toString().replaceAll("%3A", ":");
  if (query !== location.search.slice(1)) {
    history[how](null, "", query ? `?${query}` : location.pathname);
    changed();
  }
}

/** Centers the shortest stretch that has room for a period. */
function choosePeriod(from, to) {
  const [length, millis] = [...LENGTHS].find(([, each]) => each > 1.2 * (to - from)) ?? [...LENGTHS].at(-1);
  choose({ length, until: Math.round((from + to + millis) / 2), period: { from, to } });
}

$("length").addEventListener("change", ({ target }) => choose({ length: target.value, period: null }));
$("until").addEventListener("change", ({ target }) => {
  if (target.value ? parseTime(target.value) : !target.validity.badInput) {
    choose({ until: parseTime(target.value), period: null });
  }
});
$("until").addEventListener("blur", showChoice);
$("now").addEventListener("click", () => choose({ until: null, period: null }));
$("chosen").addEventListener("change", ({ target }) => choose({ node: target.value }));
document.addEventListener("click", ({ target }) => {
  const { node, from, to } = target.closest("[data-node], [data-from]")?.dataset ?? {};
  if (node) {
    choose({ node: node === choice().node ? "" : node });
  } else if (from && (target.closest("button") || getSelection().isCollapsed)) {
    // A drag that selects a key ends with a click too.
    choosePeriod(Number(from), Number(to));
  }
});
addEventListener("popstate", changed);
showChoice();

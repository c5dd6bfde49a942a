// The stretch of time that the page shows.

import { $ } from "./dom.js";

/** The nodes' memory has this much, which is drawn live. */
const LIVE_MILLIS = 300_000;

/** Its end by the node's clock; null follows the present. */
let until = null;

const length = () => Number($("length").value);

export const isLive = () => until === null && length() === LIVE_MILLIS;

/** Longer stretches cost more to read, and change less. */
export const refreshMillis = () => (until === null ? Math.max(10_000, length() / 100) : Infinity);

/** @param now by the node's clock */
export const query = (now) => `millis=${length()}&ago=${until === null ? 0 : Math.max(0, now - until)}`;

function end(millis) {
  until = millis;
  const local = millis && new Date(millis - 60_000 * new Date(millis).getTimezoneOffset());
  $("until").value = millis ? local.toISOString().slice(0, 16) : "";
  $("now").hidden = millis === null;
}

/** Centers the shortest stretch that has room for a period. */
function showPeriod(from, to) {
  const choices = [...$("length").options].map((option) => Number(option.value));
  $("length").value = choices.find((millis) => millis > 1.2 * (to - from)) ?? choices.at(-1);
  end(Math.round((from + to + length()) / 2));
}

export function onTimeChange(changed) {
  const on = (id, type, change) => $(id).addEventListener(type, (event) => change(event) !== false && changed());
  on("length", "change", () => {});
  on("until", "change", () => end(Date.parse($("until").value) || null));
  on("now", "click", () => end(null));
  on("why", "click", ({ target }) => {
    const period = target.closest(".period")?.dataset;
    // A drag that selects a key ends with a click too.
    const selects = !getSelection().isCollapsed && !target.closest("button");
    return Boolean(period) && !selects && showPeriod(Number(period.from), Number(period.to));
  });
}

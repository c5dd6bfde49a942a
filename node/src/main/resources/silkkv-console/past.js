// The chosen time: its curves, slow periods, slow calls and events.

import { showLogs } from "./activity.js";
import { get, reason } from "./ask.js";
import { choice, follows, isRecent, lengthMillis, onChoice, pastQuery } from "./choice.js";
import { showCurves } from "./curves.js";
import { $ } from "./dom.js";
import { clock, span } from "./format.js";
import { showWhy } from "./why.js";

const RETRY_MILLIS = 2000;
const TIMEOUT_MILLIS = 30_000;

/** What explains a time is recorded until this long after it. */
const SETTLING_MILLIS = 15_000;

/** The last view of the present. */
let view = null;
/** The last answer for the current choice and when it came; why the last question got none. */
let past = null;
let readAt = 0;
let failure = null;
let dueAt = 0;
/** Counts the questions, so that an overtaken one shows nothing. */
let round = 0;

/** Longer stretches cost more to read, and change less. */
const refreshMillis = () => Math.max(10_000, lengthMillis() / 100);

/** Beside the rounds of the present, which must not wait for a day to be read. */
async function refresh() {
  const own = ++round;
  const now = Number(view.unixMillis);
  dueAt = Infinity;
  const answer = await get(`past?${pastQuery()}`, TIMEOUT_MILLIS).catch((thrown) => ({ failure: thrown }));
  if (own !== round) {
    return;
  }
  failure = answer.failure ?? null;
  if (failure) {
    dueAt = performance.now() + RETRY_MILLIS;
  } else {
    [past, readAt] = [answer, Date.now()];
    const changes = follows(now - SETTLING_MILLIS) || past.report.notes.length > 0;
    dueAt = changes ? performance.now() + refreshMillis() : Infinity;
  }
  draw();
}

/** Empty while the answer is as young as it should be. */
function ageWarning() {
  const age = Date.now() - readAt;
  const late = past && follows(Number(view.unixMillis)) && age > refreshMillis() + 5000;
  if (!failure && !late) {
    return "";
  }
  const old = past ? ` What is shown was read at ${clock(readAt)}, ${span(age)} ago.` : "";
  return (failure ? `This time cannot be read now. ${reason(failure)}` : "The nodes are being asked.") + old;
}

function draw() {
  const recent = isRecent(Number(view.unixMillis));
  const { node, period } = choice();
  // The view of another node's curves may still be the last.
  const curves = recent ? (view.curvesOf === node ? view.recent : null) : past;
  const logs = recent && !period ? view.recent : past;
  const none = failure ? "Unknown: this time cannot be read now." : "Asking the nodes.";
  showCurves(curves, past?.report.periods ?? [], none);
  showWhy(past?.report, none);
  showLogs(logs, view, none);
  const warning = ageWarning();
  for (const [id, shown] of [["charts", curves], ["why", past], ["slow", logs], ["events", logs]]) {
    const old = Boolean(warning) && shown === past;
    const card = $(id).closest(".card");
    card.classList.toggle("old", old);
    Object.assign(card.querySelector(".age"), { textContent: warning, hidden: !old });
  }
}

export function showTime(newest) {
  // The last answer ended with the present, and the chosen time has ended since.
  const ended = view && follows(Number(view.unixMillis)) && !follows(Number(newest.unixMillis));
  view = newest;
  if (ended || performance.now() >= dueAt) {
    refresh();
  }
  draw();
}

/** No answer that is under way will be shown. */
export function forgetTime() {
  round++;
  view = past = failure = null;
}

onChoice(() => {
  past = failure = null;
  if (view) {
    refresh();
    draw();
  }
});

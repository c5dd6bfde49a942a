// Asks the node that served the page, and says so when it cannot.

import { showLogs, showPlacement } from "./activity.js";
import { showChoice, showCurves } from "./curves.js";
import { $, el, fill } from "./dom.js";
import { clock } from "./format.js";
import { showShards, storedBytes } from "./keyspace.js";
import { showNodes } from "./nodes.js";
import { recolor } from "./plot.js";
import { showSummary } from "./summary.js";
import { isLive, onTimeChange, query, refreshMillis } from "./time.js";
import { showWhy, showWhyFailure } from "./why.js";

const RETRY_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const PAST_TIMEOUT_MILLIS = 30_000;
const main = document.querySelector("main");

let chosen = "";
let timer;
/** Counts the rounds, so that an overtaken one shows nothing. */
let round = 0;
let shownAt = null;
let shardsDueAt = 0;
let otherNodes = [];
/** The chosen time as the nodes have recorded it, and when to ask for it again. */
let past = null;
let pastDueAt = 0;
/** Counts the questions, so that an overtaken one shows nothing. */
let pastRound = 0;

async function get(path, timeoutMillis = TIMEOUT_MILLIS) {
  const token = sessionStorage.getItem("token");
  const response = await fetch(`console/${path}`, {
    headers: token ? { Authorization: `Bearer ${token}` } : {},
    signal: AbortSignal.timeout(timeoutMillis),
  });
  if (!response.ok) {
    throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  }
  return response.json();
}

/** Refusals are audited, so a tab asks for keys only once. */
async function getView() {
  const node = `?node=${encodeURIComponent(chosen)}`;
  if (!sessionStorage.getItem("no-keys")) {
    try {
      return await get(`admin${node}`);
    } catch (failure) {
      if (failure.status !== 403) {
        throw failure;
      }
      sessionStorage.setItem("no-keys", "true");
    }
  }
  return get(`cluster${node}`);
}

function setLive(tone, text, warning = []) {
  Object.assign($("live"), { className: `chip ${tone}`, textContent: text });
  fill($("stale"), warning);
  $("stale").hidden = warning.length === 0;
  document.body.classList.toggle("stale", warning.length > 0);
}

/** Beside the rounds of the present, which must not wait for a day to be read. */
async function refreshPast(view) {
  const own = ++pastRound;
  pastDueAt = Infinity;
  const path = `${view.keysShown ? "past-admin" : "past"}?${query(Number(view.unixMillis))}&node=${encodeURIComponent(chosen)}`;
  const answer = await get(path, PAST_TIMEOUT_MILLIS).catch((failure) => ({ failure }));
  if (own !== pastRound) {
    return;
  }
  pastDueAt = performance.now() + (answer.failure ? RETRY_MILLIS : refreshMillis());
  if (answer.failure) {
    showWhyFailure(`The past cannot be read now: ${answer.failure.message}. Trying again.`);
    return;
  }
  past = answer;
  showWhy(past.report);
  if (!isLive()) {
    showCurves({ ...past, endMillis: past.report.toMillis, slowPeriods: past.report.periods }, false);
    showLogs(past, view.keysShown);
  }
}

function show(view, keySpace) {
  main.hidden = false;
  $("sign-in").hidden = true;
  $("sign-out").hidden = !sessionStorage.getItem("token");
  if (keySpace) {
    shardsDueAt = performance.now() + keySpace.refreshMillis;
    showShards(keySpace.shards, view);
  }
  if (!view.nodes.some((node) => node.nodeId === chosen)) {
    chosen = "";
  }
  showSummary(view, storedBytes());
  showChoice(view, chosen);
  showNodes(view, chosen);
  showPlacement(view);
  if (isLive()) {
    const curves = chosen ? view.nodeCurves : view.curves;
    showCurves({ ...view, curves, endMillis: view.unixMillis, slowPeriods: past?.report.periods ?? [] }, true);
    showLogs(view, view.keysShown);
  }
  if (performance.now() >= pastDueAt) {
    refreshPast(view);
  }
  otherNodes = view.nodes.filter((node) => node.nodeId !== view.nodeId && node.httpAddress);
  shownAt = Date.now();
  setLive("good", "Live");
}

function askToSignIn(refusal) {
  // Without any credentials there is nothing to complain of.
  $("refusal").textContent = sessionStorage.getItem("token") || refusal.status === 403 ? refusal.message : "";
  sessionStorage.clear();
  main.hidden = $("sign-out").hidden = true;
  $("sign-in").hidden = false;
  $("token").focus();
  setLive("muted", "Signed out");
  document.title = "Sign in · SilkKV";
}

const consoleLink = (node) => Object.assign(el("a", node.nodeId), { href: `${location.protocol}//${node.httpAddress}/` });

function showFailure(failure) {
  const why = failure.status ? `The node says: ${failure.message}.` : "The node does not answer.";
  const age = shownAt ? ` These figures are from ${clock(shownAt)}.` : "";
  const links = otherNodes.flatMap((node, i) => [i ? ", " : ": ", consoleLink(node)]);
  setLive("bad", "Offline", [`${why}${age} Trying again; every other node has a console too`, ...links, "."]);
  document.title = "Offline · SilkKV";
}

async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  if (document.hidden && shownAt) {
    setLive("muted", "Paused");
    return;
  }
  const answers = async () => [await getView(), performance.now() >= shardsDueAt ? await get("shards") : null];
  const [view, keySpace, failure] = await answers().catch((thrown) => [null, null, thrown]);
  if (own !== round) {
    return;
  }
  if (failure?.status === 401 || failure?.status === 403) {
    askToSignIn(failure);
    return;
  }
  timer = setTimeout(refresh, view?.refreshMillis ?? RETRY_MILLIS);
  if (failure) {
    showFailure(failure);
  } else {
    show(view, keySpace);
  }
}

function choose(node) {
  chosen = node;
  refreshAll();
}

function refreshAll() {
  pastDueAt = 0;
  refresh();
}

function applyTheme() {
  document.documentElement.dataset.theme = localStorage.getItem("theme") ?? "";
  recolor();
}

const prefersDark = matchMedia("(prefers-color-scheme: dark)");
prefersDark.addEventListener("change", recolor);
$("theme").addEventListener("click", () => {
  if (localStorage.getItem("theme")) {
    localStorage.removeItem("theme");
  } else {
    localStorage.setItem("theme", prefersDark.matches ? "light" : "dark");
  }
  applyTheme();
});
onTimeChange(refreshAll);
$("chosen").addEventListener("change", (event) => choose(event.target.value));
$("nodes").addEventListener("click", ({ target: { dataset: { node } } }) => {
  if (node) {
    choose(node === chosen ? "" : node);
  }
});
$("sign-in").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem("token", $("token").value.trim());
  $("token").value = "";
  refreshAll();
});
$("sign-out").addEventListener("click", () => {
  sessionStorage.clear();
  location.reload();
});
document.addEventListener("visibilitychange", () => $("sign-in").hidden && refresh());

applyTheme();
refresh();

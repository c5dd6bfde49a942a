// Asks the node that served the page, and says so when it cannot.

import { showActivity } from "./activity.js";
import { showCurves } from "./curves.js";
import { $, el, fill } from "./dom.js";
import { clock } from "./format.js";
import { showShards, storedBytes } from "./keyspace.js";
import { showNodes } from "./nodes.js";
import { recolor } from "./plot.js";
import { showSummary } from "./summary.js";

const RETRY_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const main = document.querySelector("main");

let chosen = "";
let timer;
/** Counts the rounds, so that an overtaken one shows nothing. */
let round = 0;
let shownAt = null;
let shardsDueAt = 0;
let otherNodes = [];

async function get(path) {
  const token = sessionStorage.getItem("token");
  const response = await fetch(`console/${path}`, {
    headers: token ? { Authorization: `Bearer ${token}` } : {},
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  });
  if (!response.ok) {
    throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  }
  return response.json();
}

/** Refusals are audited, so a tab asks for keys only once. */
async function getView() {
  const query = `?node=${encodeURIComponent(chosen)}`;
  if (!sessionStorage.getItem("no-keys")) {
    try {
      return await get(`admin${query}`);
    } catch (failure) {
      if (failure.status !== 403) {
        throw failure;
      }
      sessionStorage.setItem("no-keys", "true");
    }
  }
  return get(`cluster${query}`);
}

function setLive(tone, text, warning = []) {
  Object.assign($("live"), { className: `chip ${tone}`, textContent: text });
  fill($("stale"), warning);
  $("stale").hidden = warning.length === 0;
  document.body.classList.toggle("stale", warning.length > 0);
}

function show(view, keySpace) {
  main.hidden = false;
  $("sign-in").hidden = true;
  $("sign-out").hidden = !sessionStorage.getItem("token");
  if (keySpace) {
    shardsDueAt = Date.now() + keySpace.refreshMillis;
    showShards(keySpace.shards, view);
  }
  if (!view.nodes.some((node) => node.nodeId === chosen)) {
    chosen = "";
  }
  showSummary(view, storedBytes());
  showCurves(view, chosen);
  showNodes(view, chosen);
  showActivity(view);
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
  const answers = async () => [await getView(), Date.now() >= shardsDueAt ? await get("shards") : null];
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
  refresh();
});
$("sign-out").addEventListener("click", () => {
  sessionStorage.clear();
  location.reload();
});
document.addEventListener("visibilitychange", () => $("sign-in").hidden && refresh());

applyTheme();
refresh();

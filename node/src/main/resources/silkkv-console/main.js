// Follows the present, and says so when it cannot. Signs in and out.

import { showPlacement } from "./activity.js";
import { get, reason } from "./ask.js";
import { choice, choose, follows, onChoice } from "./choice.js";
import { showScope } from "./curves.js";
import { $, el, fill } from "./dom.js";
import { clock, span } from "./format.js";
import { showShards, storedData } from "./keyspace.js";
import { showNodes } from "./nodes.js";
import { forgetTime, showTime } from "./past.js";
import { recolor } from "./plot.js";
import { showSummary } from "./summary.js";

const RETRY_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;

/** An answer that is this late no longer stands for the present. */
const LATE_MILLIS = 3000;
const main = document.querySelector("main");

let timer;
/** Counts the rounds, so that an overtaken one shows nothing. */
let round = 0;
/** The view on the page and when it came; why the last round got none. */
let shown = null;
let shownAt = 0;
let failure = null;
let shardsDueAt = 0;

function setLive(tone, text, warning = []) {
  Object.assign($("live"), { className: `chip ${tone}`, textContent: text });
  fill($("stale"), warning);
  $("stale").hidden = warning.length === 0;
  document.body.classList.toggle("stale", warning.length > 0);
}

const consoleLink = (node) =>
  Object.assign(el("a", node.nodeId), { href: `${location.protocol}//${node.httpAddress}/${location.search}` });

/** Whether the page shows the present, and if not, since when. */
function showState() {
  const age = Date.now() - shownAt;
  if (document.hidden && shown) {
    setLive("muted", "Paused");
  } else if (failure || (shown && age > shown.refreshMillis + LATE_MILLIS)) {
    const why = failure ? reason(failure) : "The node has not answered yet.";
    const old = shown ? ` These figures are from ${clock(shownAt)}, ${span(age)} ago.` : "";
    const others = shown?.nodes.filter((node) => node.nodeId !== shown.nodeId && node.httpAddress) ?? [];
    const links = others.flatMap((node, i) => [i ? ", " : ": ", consoleLink(node)]);
    const word = failure ? "Offline" : "Waiting";
    setLive(failure ? "bad" : "warn", word, [`${why}${old} Trying again; every other node has a console too`, ...links, "."]);
    document.title = `${word} · SilkKV`;
  } else if (shown && follows(Number(shown.unixMillis))) {
    setLive("good", "Live");
  } else if (shown) {
    setLive("accent", `History until ${clock(choice().until)}`);
  }
}

function show(view, keySpace) {
  [shown, shownAt] = [view, Date.now()];
  main.hidden = false;
  $("sign-in").hidden = true;
  $("sign-out").hidden = !sessionStorage.getItem("token");
  if (keySpace) {
    shardsDueAt = performance.now() + keySpace.refreshMillis;
    showShards(keySpace.shards, view);
  }
  const { node } = choice();
  showSummary(view, storedData());
  showScope(view, node);
  showNodes(view, node, storedData().whole);
  showPlacement(view);
  showTime(view);
  if (node && !view.nodes.some((each) => each.nodeId === node)) {
    choose({ node: "" }, "replaceState");
  }
}

/** Only a new page is sure to hold nothing that the user was shown. This one is emptied at once. */
function startAnew() {
  clearTimeout(timer);
  round++;
  shown = failure = null;
  forgetTime();
  main.remove();
  location.reload();
}

function askToSignIn(refusal) {
  // Without any credentials there is nothing to complain of.
  const message = sessionStorage.getItem("token") || refusal.status === 403 ? refusal.message : sessionStorage.getItem("refusal");
  sessionStorage.clear();
  if (shown) {
    sessionStorage.setItem("refusal", message ?? "");
    startAnew();
    return;
  }
  failure = null;
  $("refusal").textContent = message;
  $("sign-in").hidden = false;
  $("token").focus();
  setLive("muted", "Signed out");
  document.title = "Sign in · SilkKV";
}

async function refresh() {
  clearTimeout(timer);
  const own = ++round;
  if (document.hidden && shown) {
    showState();
    return;
  }
  const { node } = choice();
  const answers = async () => [
    await get(`cluster?${new URLSearchParams({ node })}`, TIMEOUT_MILLIS),
    performance.now() >= shardsDueAt ? await get("shards", TIMEOUT_MILLIS) : null,
  ];
  const [view, keySpace, thrown] = await answers().catch((each) => [null, null, each]);
  if (own !== round) {
    return;
  }
  if (thrown?.status === 401 || thrown?.status === 403) {
    askToSignIn(thrown);
  } else if (view && shown && view.keysShown !== shown.keysShown) {
    startAnew();
  } else {
    timer = setTimeout(refresh, view?.refreshMillis ?? RETRY_MILLIS);
    failure = thrown ?? null;
    if (view) {
      show({ ...view, curvesOf: node }, keySpace);
    }
    showState();
  }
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
onChoice(() => {
  showState();
  refresh();
});
$("sign-in").addEventListener("submit", (event) => {
  event.preventDefault();
  sessionStorage.setItem("token", $("token").value.trim());
  $("token").value = "";
  refresh();
});
$("sign-out").addEventListener("click", () => {
  sessionStorage.clear();
  startAnew();
});
document.addEventListener("visibilitychange", () => $("sign-in").hidden && main.isConnected && refresh());
// The browser may keep a page for its back button, beyond a sign-out.
addEventListener("pageshow", (event) => event.persisted && startAnew());

applyTheme();
refresh();
setInterval(showState, 1000);

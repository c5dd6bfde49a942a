// What a chart has beside its curves: gaps as hatching, slow periods as bars below, and events as triangles above.

import { el, fill, titled } from "./dom.js";
import { eventText } from "./events.js";
import { clock, count, times } from "./format.js";
import { isChosen } from "./why.js";

const TRIANGLE_PIXELS = 14;
const EVENTS_PER_TIP = 6;
const NAMED_GAPS = 3;

/** The nodes that gaps are of, with the times of a few. */
export const gapsText = (gaps) =>
  gaps.length <= NAMED_GAPS
    ? gaps.map((gap) => `${gap.nodeId} (${times(gap)})`).join(", ")
    : [...new Set(gaps.map((gap) => gap.nodeId))].join(", ");

function triangle({ at, events }, width) {
  const more = events.length - EVENTS_PER_TIP;
  const lines = events.slice(0, EVENTS_PER_TIP).map((each) => el("div", el("span.muted", clock(each.event.unixMillis)), " ", eventText(each)[0]));
  const tip = el("div.tip", lines, more > 0 && el("div.muted", `and ${count(more)} more`));
  // As far left of its triangle as that is from the left, so that it stays within the chart.
  tip.style.translate = `${-100 * at / width}%`;
  const mark = Object.assign(el("div.triangle", tip), { tabIndex: 0 });
  mark.style.left = `${at}px`;
  return mark;
}

/** Elements, not paint, so that they can be pointed at and clicked. */
export function placeMarks(parent, plot, { events, periods, gaps }) {
  const width = plot.bbox.width / devicePixelRatio;
  const x = (millis) => plot.valToPos(millis / 1000, "x");
  const inside = (pixels) => Math.min(width, Math.max(0, pixels));
  const shown = (span) => plot.data[0].length > 0 && x(span.toMillis) >= 0 && x(span.fromMillis) <= width + TRIANGLE_PIXELS;
  const across = (element, span) => {
    element.style.left = `${inside(x(span.fromMillis))}px`;
    element.style.width = `${inside(x(span.toMillis)) - inside(x(span.fromMillis))}px`;
    return element;
  };
  const bar = (period) => {
    const button = titled(el(`button.bar.${isChosen(period) ? "chosen" : ""}`), `Slow period ${times(period)}: show its calls`);
    Object.assign(button.dataset, { from: period.fromMillis, to: period.toMillis });
    return across(button, period);
  };
  // One triangle stands for all the events that it would touch.
  const triangles = [];
  for (const each of events.toReversed()) {
    const millis = each.event.unixMillis;
    if (triangles.at(-1)?.at + TRIANGLE_PIXELS > inside(x(millis))) {
      triangles.at(-1).events.push(each);
    } else if (shown({ fromMillis: millis, toMillis: millis })) {
      triangles.push({ at: inside(x(millis)), events: [each] });
    }
  }
  fill(parent, [
    el("div", gaps.filter(shown).map((gap) => across(el("div.gap"), gap))),
    el("div", periods.filter(shown).map(bar)),
    el("div", triangles.map((each) => triangle(each, width))),
  ]);
}

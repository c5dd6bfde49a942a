// What all charts share: the page's colors, its width and its axes.

import { el } from "./dom.js";

const plots = [];
const colors = new Map();

/** A canvas knows no CSS variables, so an element resolves them. */
function resolve(name) {
  if (!colors.has(name)) {
    const probe = document.body.appendChild(el("span"));
    probe.style.color = `var(--${name})`;
    colors.set(name, getComputedStyle(probe).color);
    probe.remove();
  }
  return colors.get(name);
}

export const color = (name, alpha = 1) => () => resolve(name).replace(")", `, ${alpha})`);

export function recolor() {
  colors.clear();
  plots.forEach((plot) => plot.redraw(false));
}

export const axis = (more) => ({
  stroke: color("muted"),
  font: "11px system-ui, sans-serif",
  grid: { stroke: color("line"), width: 1 },
  ticks: { show: false },
  gap: 4,
  ...more,
});

const BINARY_STEPS = Array.from({ length: 56 }, (_, power) => 2 ** power);

export const valueAxis = (format, binary) =>
  axis({ size: 62, space: 26, values: (_, ticks) => ticks.map(format), ...(binary && { incrs: BINARY_STEPS }) });

/** From zero, and at least up to a value, so that an idle cluster does not magnify noise. */
export const fromZero = (least) => ({ range: (_, min, max) => [0, Math.max(least, (max ?? 0) * 1.08)] });

/** Whole decades, so that one long pause does not flatten all other incidents. */
export const logarithmic = (least) => ({
  distr: 3,
  range: (_, min, max) => [Math.min(least, 10 ** Math.floor(Math.log10(min || least))), 10 ** Math.ceil(Math.log10(Math.max(10 * least, max || 0)))],
});

export const decadeAxis = (format) => ({
  ...valueAxis(format),
  filter: (_, ticks) => ticks,
  splits: (_, __, min, max) => Array.from({ length: Math.round(Math.log10(max / min)) + 1 }, (_, power) => min * 10 ** power),
});

/** A chart with a caption that is as wide as its place. */
export function figure(parent, caption, options) {
  const place = parent.appendChild(el("figure", el("figcaption", caption)));
  const data = options.series.map(() => []);
  const plot = new uPlot({ width: 300, legend: { show: false }, ...options }, data, place);
  new ResizeObserver(() => {
    if (place.clientWidth > 0 && place.clientWidth !== plot.width) {
      plot.setSize({ width: place.clientWidth, height: options.height });
    }
  }).observe(place);
  plots.push(plot);
  return { place, plot };
}

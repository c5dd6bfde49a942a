// Figures as people read them. JSON has 64-bit numbers and NaN as strings, so all take both.

const NONE = "–";

/** Null for what is unknown. */
export const number = (value) => (value == null || Number.isNaN(Number(value)) ? null : Number(value));

const known = (format) => (value) => (number(value) === null ? NONE : format(Number(value)));
const digits = (value) => String(Number(value.toPrecision(value >= 1000 ? 4 : 3)));

function scaled(value, step, units) {
  let unit = 0;
  for (; value >= step && unit < units.length - 1; unit++) {
    value /= step;
  }
  return digits(value) + units[unit];
}

export const bytes = known((value) => scaled(value, 1024, [" B", " KiB", " MiB", " GiB", " TiB", " PiB"]));
export const rate = known((value) => scaled(value, 1000, [" B/s", " kB/s", " MB/s", " GB/s"]));
export const seconds = known((value) => (value ? scaled(value * 1e6, 1000, [" µs", " ms", " s"]) : "0"));
export const count = known((value) => value.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }));
export const brief = known((value) => scaled(value, 1000, ["", "k", "M"]));
export const plural = (value, noun) => `${count(value)} ${noun}${number(value) === 1 ? "" : "s"}`;

export const span = known((millis) => {
  const [size, unit] = [[864e5, "d"], [36e5, "h"], [6e4, "min"]].find(([size]) => millis >= 2 * size) ?? [1e3, "s"];
  return `${Math.floor(millis / size)} ${unit}`;
});

/** In the reader's time zone; with the day unless it is today. */
export function clock(millis) {
  const date = new Date(Number(millis));
  const time = date.toLocaleTimeString("en-GB");
  const today = date.toDateString() === new Date().toDateString();
  return today ? time : `${date.toLocaleDateString("en-GB", { day: "numeric", month: "short" })} ${time}`;
}

export const words = (name) => name.toLowerCase().replaceAll("_", " ");
export const sentence = (text) => text.charAt(0).toUpperCase() + readable(text.slice(1));

const ESCAPED_UTF8 = /\\\\|\\x[cd][\da-f]\\x[89ab][\da-f]|\\xe[\da-f](?:\\x[89ab][\da-f]){2}|\\xf[0-4](?:\\x[89ab][\da-f]){3}/g;
const VISIBLE = /^[^\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\ufffd]$/u;

/** Shows the escaped UTF-8 in a text with keys. What is invisible or steers other text stays escaped. */
export const readable = (text) => text.replace(ESCAPED_UTF8, (escapes) => {
  const character = new TextDecoder().decode(Uint8Array.from(escapes.split("\\x").slice(1), (hex) => parseInt(hex, 16)));
  return VISIBLE.test(character) ? character : escapes;
});

/** A key, given as one character per byte, as the command line takes it. */
export const keyText = (key) =>
  readable(key.replace(/[^ -~]|\\/g, (byte) => (byte === "\\" ? "\\\\" : `\\x${byte.charCodeAt(0).toString(16).padStart(2, "0")}`)));

/** The reverse, for what a person types. */
export const parseKey = (text) =>
  String.fromCharCode(...new TextEncoder().encode(text)).replace(/\\(?:x([0-9a-f]{2})|\\)/gi, (all, hex) =>
    hex ? String.fromCharCode(parseInt(hex, 16)) : "\\",
  );

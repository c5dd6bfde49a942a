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

export const times = ({ fromMillis, toMillis }) => `${clock(fromMillis)} – ${clock(toMillis)}`;

export const words = (name) => name.toLowerCase().replaceAll("_", " ");
export const sentence = (text) => text.charAt(0).toUpperCase() + readable(text.slice(1));

/** An I/O policy, from its text in the configuration. */
export function policyText(policy) {
  const [kind, rest = ""] = policy.split(/:(.*)/);
  const options = rest.split(",").filter(Boolean).map((option) => option.replace(/[-=]/g, " ").replace(/(?<=^budget )\d+$/, (budget) => rate(budget)));
  return {
    none: "Background I/O is not limited",
    fixed: `Background I/O is limited to ${rate(rest)}`,
    "auto-tuned": `Background I/O is tuned up to ${rate(rest)}`,
    silk: `Background I/O yields to clients${options.length ? ` (${options.join(", ")})` : ""}`,
  }[kind] ?? "";
}

const TAIL = String.raw`\\x[89ab][\da-f]`;
const ESCAPED_UTF8 = new RegExp(String.raw`\\\\|\\x[cd][\da-f]${TAIL}|\\xe[\da-f](?:${TAIL}){2}|\\xf[0-4](?:${TAIL}){3}`, "g");

/** What a node's cut leaves of a long key's last character. */
const CUT_SHORT = new RegExp(
  String.raw`(\\\\)|(?:\\xe2\\x80\\x8d)?(?:\\x[cd][\da-f]|\\xe[\da-f](?:${TAIL})?|\\xf[0-4](?:${TAIL}){0,2})?\.\.\.(?="|$)`, "g");

const PICTURE = String.raw`\p{Extended_Pictographic}[\p{Emoji_Modifier}\ufe0e\ufe0f]?`;
const EMOJI = String.raw`\p{RGI_Emoji_Tag_Sequence}|[#*0-9]\ufe0f?\u20e3|${PICTURE}(?:\u200d${PICTURE})*`;
const INVISIBLE = new RegExp(String.raw`(${EMOJI})|[[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\ufffd]--\p{ASCII}]`, "gv");

const byteText = (byte) => `\\x${byte.toString(16).padStart(2, "0")}`;

function decode(escapes) {
  const utf8 = Uint8Array.from(escapes.split("\\x").slice(1), (hex) => parseInt(hex, 16));
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(utf8);
  return text && !text.includes("\ufffd") ? text : escapes;
}

/** What is invisible or steers other text stays escaped, unless it is part of an emoji. */
const decoded = (text) => text.replace(ESCAPED_UTF8, decode)
  .replace(INVISIBLE, (found, emoji) => emoji ?? Array.from(new TextEncoder().encode(found), byteText).join(""));

/** Shows the escaped UTF-8 in a node's text with keys. */
export const readable = (text) => decoded(text.replace(CUT_SHORT, (_, backslash) => backslash ?? "…"));

/** A key, given as one character per byte, as the command line takes it. */
export const keyText = (key) => decoded(key.replace(/[^ -~]|\\/g, (byte) => (byte === "\\" ? "\\\\" : byteText(byte.charCodeAt(0)))));

const SEGMENTER = new Intl.Segmenter();

/** Those of a key's text as a reader counts them, between which it may be cut. */
export const characters = (text) => text.split(/(\\\\|\\x[\da-f]{2})/)
  .flatMap((part, i) => (i % 2 ? [part] : Array.from(SEGMENTER.segment(part), ({ segment }) => segment)));

/** The reverse of keyText, for what a person types. */
export const parseKey = (text) =>
  String.fromCharCode(...new TextEncoder().encode(text)).replace(/\\(?:x([0-9a-f]{2})|\\)/gi, (all, hex) =>
    hex ? String.fromCharCode(parseInt(hex, 16)) : "\\",
  );

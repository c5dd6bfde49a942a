// A small SilkKV client over plain gRPC. Any node accepts its calls and forwards them to the leader,
// so it needs no shard map. It moves on to the next node when one fails. silkkv.d.ts describes the calls.
// Each checks and copies its arguments before it first waits.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';
import { Messages, binary, flag, integer, list, noMore, options, wrongType } from './arguments.js';

export const { v1 } = grpc.loadPackageDefinition(
  protoLoader.loadSync(['silkkv/v1/kv.proto', 'silkkv/v1/watch.proto'], {
    includeDirs: [fileURLToPath(new URL('proto', import.meta.url))],
    longs: String, // A number would round 64-bit versions and counters.
    enums: String,
    defaults: true,
  })).silkkv;

const messages = new Messages(v1);

// As much of google.rpc.Status as leads to the ErrorDetail of a refusal.
const { Status } = protoLoader.fromJSON({
  nested: {
    Status: { fields: { details: { id: 3, type: 'Any', rule: 'repeated' } } },
    Any: { fields: { value: { id: 2, type: 'bytes' } } },
  },
}, { arrays: true });

const ATTEMPT_MILLIS = 2_000;
const SILENCE_MILLIS = 5_000;
const RETRIED_CODES = new Set([
  'UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'ABORTED', 'CANCELLED', 'INTERNAL', 'DATA_LOSS',
]);
const RESUMED_REASONS = new Set([
  'UNAVAILABLE', 'OVERLOADED', 'SHUTTING_DOWN', 'NO_LEADER', 'DEADLINE_EXCEEDED', 'RATE_LIMITED', 'INTERNAL',
]);

export const bytes = (text) => binary('text', text);

// A node checks that a TTL is from 1 ms to 100 years.
const ttl = (millis) => `${integer('ttlMillis', millis)}`;
const pair = (key, value) => ({ key: binary('key', key), value: binary('value', value) });
const extreme = (key, value) => ({ key: binary('key', key), value: `${integer('value', value)}` });

/** The request that a batch is now. Later calls of the batch do not change it. */
let requestOf;

export class Batch {
  #conditions = [];
  #mutations = [];
  #skipCounters = false;

  static {
    requestOf = (batch) => {
      if (!(batch instanceof Batch)) throw wrongType('batch', batch, 'a Batch');
      return { conditions: [...batch.#conditions], mutations: [...batch.#mutations], skipCounters: batch.#skipCounters };
    };
  }

  constructor(...extra) {
    noMore('new Batch()', extra);
  }

  ifVersion(key, version, ...extra) {
    noMore('ifVersion(key, version)', extra);
    return this.#require(key, { versionEquals: `${integer('version', version, { signed: false })}` });
  }

  ifValue(key, value, ...extra) {
    noMore('ifValue(key, value)', extra);
    return this.#require(key, { valueEquals: binary('value', value) });
  }

  ifAbsent(key, ...extra) {
    noMore('ifAbsent(key)', extra);
    return this.#require(key, { absent: true });
  }

  ifPresent(key, ...extra) {
    noMore('ifPresent(key)', extra);
    return this.#require(key, { present: true });
  }

  put(key, value, ttlMillis, ...extra) {
    noMore('put(key, value, ttlMillis)', extra);
    const put = pair(key, value);
    return this.#change(ttlMillis === undefined ? { put } : { expiringPut: { ...put, ttlMillis: ttl(ttlMillis) } });
  }

  putKeepingTtl(key, value, ...extra) {
    noMore('putKeepingTtl(key, value)', extra);
    return this.#change({ putKeepingTtl: pair(key, value) });
  }

  delete(key, ...extra) {
    noMore('delete(key)', extra);
    return this.#change({ delete: { key: binary('key', key) } });
  }

  deletePrefix(prefix, ...extra) {
    noMore('deletePrefix(prefix)', extra);
    const start = binary('prefix', prefix);
    return this.#change({ deleteRange: { start, end: endOfPrefix(start) } });
  }

  touch(key, ttlMillis, ...extra) {
    noMore('touch(key, ttlMillis)', extra);
    return this.#change({ touch: { key: binary('key', key), ttlMillis: ttl(ttlMillis) } });
  }

  increment(key, delta = 1, ttlMillis, ...extra) {
    noMore('increment(key, delta, ttlMillis)', extra);
    const increment = { key: binary('key', key), delta: `${integer('delta', delta)}` };
    return this.#change({ increment: ttlMillis === undefined ? increment : { ...increment, ttlMillis: ttl(ttlMillis) } });
  }

  boundedIncrement(key, delta, bound, ...extra) {
    noMore('boundedIncrement(key, delta, bound)', extra);
    const increment = { key: binary('key', key), delta: `${integer('delta', delta)}` };
    const limits = Object.entries(options('boundedIncrement', bound, ['atLeast', 'atMost']))
      .map(([name, limit]) => [name, `${integer(name, limit)}`]);
    if (limits.length === 0) throw new TypeError('boundedIncrement needs a bound: give atLeast or atMost');
    return this.#change({ boundedIncrement: { increment, ...Object.fromEntries(limits) } });
  }

  max(key, value, ...extra) {
    noMore('max(key, value)', extra);
    return this.#change({ max: extreme(key, value) });
  }

  min(key, value, ...extra) {
    noMore('min(key, value)', extra);
    return this.#change({ min: extreme(key, value) });
  }

  withoutCounters(...extra) {
    noMore('withoutCounters()', extra);
    this.#skipCounters = true;
    return this;
  }

  #require(key, condition) {
    this.#conditions.push({ key: binary('key', key), ...condition });
    return this;
  }

  #change(mutation) {
    this.#mutations.push(mutation);
    return this;
  }
}

export class SilkKv {
  #nodes;
  #current = 0;
  #deadlineMillis;
  #clientId = randomBytes(16);
  #sequence = 0;

  constructor(endpoints, settings = {}, ...extra) {
    noMore('new SilkKv(endpoints, options)', extra);
    const addresses = list('endpoints', endpoints, address);
    if (addresses.length === 0) throw new RangeError('endpoints is empty: name at least one node, as HOST:PORT');
    const { credentials = grpc.credentials.createInsecure(), deadlineMillis = 30_000 } =
      options('SilkKv', settings, ['credentials', 'deadlineMillis']);
    if (typeof deadlineMillis !== 'number') throw wrongType('deadlineMillis', deadlineMillis, 'a number');
    if (!(deadlineMillis >= 0)) throw new RangeError(`deadlineMillis must be 0 or more, but is ${deadlineMillis}`);
    const channel = { 'grpc.max_receive_message_length': 32 << 20, 'grpc.max_reconnect_backoff_ms': 1_000 };
    this.#nodes = addresses.map((endpoint) => ({
      kv: new v1.Kv(endpoint, credentials, channel),
      watch: new v1.Watch(endpoint, credentials, channel),
    }));
    this.#deadlineMillis = deadlineMillis;
  }

  async get(key, ...extra) {
    noMore('get(key)', extra);
    return (await this.entry(key))?.value;
  }

  async entry(key, ...extra) {
    noMore('entry(key)', extra);
    const request = { key: binary('key', key) };
    const response = await this.#call('Get', request);
    return response.found ? entryOf({ ...response, ...request }) : undefined;
  }

  async put(...args) {
    return (await this.#write(requestOf(new Batch().put(...args)))).version;
  }

  async delete(...args) {
    await this.#write(requestOf(new Batch().delete(...args)));
  }

  async touch(key, ...rest) {
    return (await this.#write(requestOf(new Batch().ifPresent(key).touch(key, ...rest)))).applied;
  }

  async increment(...args) {
    return BigInt((await this.#write(requestOf(new Batch().increment(...args)))).counters[0]);
  }

  async commit(batch, ...extra) {
    noMore('commit(batch)', extra);
    const request = requestOf(batch);
    const { applied, failedCondition, version, versions, counters } = await this.#write(request);
    if (!applied) return { applied, failedCondition, versions: [], counters: [] };
    const single = versions.length === 0 && request.mutations.length === 1;
    const [only] = request.mutations;
    return {
      applied,
      versions: single ? [only.delete || only.deleteRange ? '0' : version] : versions,
      counters: counters.map(BigInt),
    };
  }

  scan(given = {}, ...extra) {
    return failingAtFirstStep(() => {
      noMore('scan(options)', extra);
      const { reverse = false, limit = Infinity, keysOnly = false, ...bounds } =
        options('scan', given, ['prefix', 'start', 'end', 'after', 'reverse', 'limit', 'keysOnly']);
      const flags = { reverse: flag('reverse', reverse), keysOnly: flag('keysOnly', keysOnly) };
      const most = limit === Infinity ? limit : Number(integer('limit', limit, { bits: 53, signed: false }));
      return this.#scan(Range.of(bounds, reverse), most, flags);
    });
  }

  async *#scan(range, limit, { reverse, keysOnly }) {
    let left = limit;
    let retry = null;
    while (left > 0 && !range.isEmpty()) {
      const node = this.#current;
      const stream = this.#nodes[node].kv.Scan({ ...range, reverse, keysOnly, limit: left === Infinity ? 0 : left });
      try {
        for await (const { entries, more, resumeKey } of messagesOf(stream)) {
          yield* entries.map(entryOf);
          left -= entries.length;
          if (!more || left <= 0) return;
          range.resumeAt(resumeKey, reverse);
          retry = null;
        }
      } catch (error) {
        if (!isRetried(error)) throw error;
        this.#leave(node);
        await (retry ??= new Retry(this.#deadlineMillis)).pause(error);
      } finally {
        stream.on('error', () => {}).cancel();
      }
    }
  }

  async write(request, ...extra) {
    noMore('write(request)', extra);
    const own = options('write', request, ['conditions', 'mutations', 'skipVersions', 'skipCounters']);
    return this.#write(messages.check('request', own, 'WriteRequest'));
  }

  async transact(keys, change, ...extra) {
    noMore('transact(keys, change)', extra);
    const request = { keys: distinctKeys(keys) };
    if (typeof change !== 'function') throw wrongType('change', change, 'a function');
    const retry = new Retry(this.#deadlineMillis);
    for (;;) {
      const { values } = await this.#call('SnapshotGet', request);
      const changed = await change(values.map(({ found, value }) => (found ? value : undefined)));
      const next = newValues(changed, values.length);
      const batch = new Batch();
      request.keys.forEach((key, i) => {
        if (values[i].found) batch.ifVersion(key, values[i].version);
        else batch.ifAbsent(key);
        if (next[i] === null) batch.delete(key);
        else batch.putKeepingTtl(key, next[i]);
      });
      const { applied } = await this.#write({ ...requestOf(batch), skipVersions: true });
      if (applied) return changed;
      await retry.pause(new Error(`other clients keep changing ${request.keys}`));
    }
  }

  watch(start, ...extra) {
    return failingAtFirstStep(() => {
      noMore('watch(options)', extra);
      const cursor = messages.check('watch', start, 'WatchCursor');
      if (!cursor.key) throw new TypeError("watch needs a key: for all keys, give { key: '', prefix: true }");
      return this.#watch(cursor);
    });
  }

  async *#watch(cursor) {
    let retry = null;
    for (;;) {
      const node = this.#current;
      const stream = this.#nodes[node].watch.Stream();
      // Without credit, gRPC's flow control paces the node. Any credit would have to be topped up.
      stream.write({ open: cursor });
      try {
        for await (const update of updatesOf(stream)) {
          if (update.error) throw Object.assign(new Error(update.error.message), { reason: update.error.reason });
          // Reopening alone is no progress: the node may end the watch again at once.
          if (!update.opened || !cursor.positions) retry = null;
          cursor = update.opened ?? advance(cursor, update.positions);
          yield { changes: update.changes, cursor };
        }
      } catch (error) {
        if (!RESUMED_REASONS.has(error.reason) && !isRetried(error)) throw error;
        this.#leave(node);
        await (retry ??= new Retry(this.#deadlineMillis)).pause(error);
      } finally {
        stream.on('error', () => {}).cancel();
      }
    }
  }

  close() {
    this.#nodes.forEach(({ kv, watch }) => [kv, watch].forEach((stub) => stub.close()));
  }

  [Symbol.dispose]() {
    this.close();
  }

  // A shard answers a repeated sequence with its first outcome. Acknowledging takes a session for each
  // shard. Without it, a shard keeps the last 1,024 outcomes, so have fewer writes in flight.
  #write(request) {
    const session = { clientId: this.#clientId, sequence: ++this.#sequence, acknowledgedBelow: 1 };
    return this.#call('Write', { ...request, session });
  }

  // Each attempt sends the same request, with the same session.
  async #call(method, request) {
    const retry = new Retry(this.#deadlineMillis);
    for (;;) {
      const node = this.#current;
      try {
        return await new Promise((resolve, reject) =>
          this.#nodes[node].kv[method](request, { deadline: Date.now() + ATTEMPT_MILLIS },
            (error, response) => (error ? reject(error) : resolve(response))));
      } catch (error) {
        if (!isRetried(error)) throw explained(error);
        this.#leave(node);
        await retry.pause(error);
      }
    }
  }

  #leave(node) {
    if (this.#current === node) this.#current = (node + 1) % this.#nodes.length;
  }
}

function address(name, endpoint) {
  if (typeof endpoint !== 'string') throw wrongType(name, endpoint, 'a string');
  // Without a port, gRPC would take 443.
  if (!/^[^\s,]+:\d+$/.test(endpoint)) throw new TypeError(`${name} must be one HOST:PORT, but is '${endpoint}'`);
  return endpoint;
}

// Of two results for one key only the last would count, so a transfer to oneself would make money.
function distinctKeys(keys) {
  const copies = list('keys', keys, binary);
  if (copies.length === 0) throw new RangeError('keys is empty: give the keys that the transaction reads and writes');
  const seen = new Set();
  copies.forEach((key, i) => {
    if (seen.add(key.toString('latin1')).size <= i) throw new RangeError(`keys[${i}] repeats an earlier key: give each once`);
  });
  return copies;
}

/** What the function of a transaction has returned, as a Buffer or null for each key. */
function newValues(result, count) {
  const values = list("the function's result", result, (name, value) => {
    if (value === undefined) throw wrongType(name, value, 'a value, or null for a key that is to be absent');
    return value === null ? null : binary(name, value);
  });
  if (values.length !== count) {
    throw new TypeError(`the function's result must have one value for each key, so ${count}, but has ${values.length}`);
  }
  return values;
}

// A generator would read its arguments only at its first step, when they may have changed. So `open` runs
// at once. Its error waits for that step, where the caller expects all errors.
function failingAtFirstStep(open) {
  try {
    return open();
  } catch (error) {
    return (async function* () {
      throw error;
    })();
  }
}

/** Exponential backoff with jitter, up to a deadline. */
class Retry {
  #end;
  #longestMillis = 10;

  constructor(millis) {
    this.#end = performance.now() + millis;
  }

  async pause(error) {
    if (performance.now() >= this.#end) throw error;
    this.#longestMillis = Math.min(2 * this.#longestMillis, 640);
    await sleep(Math.random() * this.#longestMillis);
  }
}

/** The keys from a start to before an end. An undefined end is behind all keys. */
class Range {
  start = Buffer.alloc(0);
  end;

  static of({ prefix, start, end, after }, reverse) {
    const range = new Range();
    if (prefix !== undefined) {
      const first = binary('prefix', prefix);
      range.narrow(first, endOfPrefix(first));
    }
    if (start !== undefined) range.narrow(binary('start', start));
    if (end !== undefined) range.narrow(undefined, binary('end', end));
    if (after !== undefined) {
      const last = binary('after', after);
      range.resumeAt(reverse ? last : Buffer.concat([last, Buffer.of(0)]), reverse);
    }
    return range;
  }

  narrow(start, end) {
    if (start?.compare(this.start) > 0) this.start = start;
    if (end && (!this.end || end.compare(this.end) < 0)) this.end = end;
  }

  resumeAt(key, reverse) {
    if (reverse) this.narrow(undefined, key);
    else this.narrow(key);
  }

  isEmpty() {
    return this.end?.compare(this.start) <= 0;
  }
}

function endOfPrefix(prefix) {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  return last < 0 ? undefined : Buffer.concat([prefix.subarray(0, last), Buffer.of(prefix[last] + 1)]);
}

const entryOf = ({ key, value, version, millisLeft }) =>
  ({ key, value, version, ...(millisLeft === '0' ? {} : { ttlMillis: Number(millisLeft) }) });

/** A refusal with its reason, and for a bound with its key. */
function explained(error) {
  const [status] = error.metadata?.get('grpc-status-details-bin') ?? [];
  const [detail] = status ? Status.deserialize(status).details : [];
  if (!detail) return error;
  const { reason, key } = v1.ErrorDetail.deserialize(detail.value);
  return Object.assign(error, { reason }, key.length > 0 && { key });
}

// gRPC has one code for a busy node and for a message that is too large.
const isRetried = (error) => RETRIED_CODES.has(grpc.status[error.code]) && !/exceeds maximum size/.test(error.details);

// A node sends something every second, so a silent stream is a dead one.
async function* messagesOf(stream) {
  const expect = () => setTimeout(() => stream.cancel(), SILENCE_MILLIS);
  let silence = expect();
  try {
    for await (const message of stream) {
      clearTimeout(silence);
      yield message;
      silence = expect();
    }
  } finally {
    clearTimeout(silence);
  }
  throw Object.assign(new Error('the node has ended the stream'), { code: grpc.status.UNAVAILABLE });
}

async function* updatesOf(stream) {
  for await (const { updates } of messagesOf(stream)) yield* updates;
}

// A cursor has a position for each shard. New positions replace those that they overlap, which
// follows splits and merges.
function advance(cursor, newer) {
  const startsBeforeEnd = (a, b) => b.end.length === 0 || a.start.compare(b.end) < 0;
  const kept = cursor.positions.filter((old) =>
    !newer.some((next) => startsBeforeEnd(old, next) && startsBeforeEnd(next, old)));
  return { ...cursor, positions: [...kept, ...newer].sort((a, b) => a.start.compare(b.start)) };
}

// A small SilkKV client over plain gRPC. Any node accepts its calls and forwards them to the leader,
// so it needs no shard map. It moves on to the next node when one fails.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';

export const { v1 } = grpc.loadPackageDefinition(
  protoLoader.loadSync(['silkkv/v1/kv.proto', 'silkkv/v1/watch.proto'], {
    includeDirs: [fileURLToPath(new URL('proto', import.meta.url))],
    longs: String, // A number would round 64-bit versions and counters.
    enums: String,
    defaults: true,
  })).silkkv;

const ATTEMPT_MILLIS = 2_000;
const SILENCE_MILLIS = 5_000;
const RETRIED_CODES = new Set([
  'UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'ABORTED', 'CANCELLED', 'INTERNAL', 'DATA_LOSS',
]);
const RESUMED_REASONS = new Set([
  'UNAVAILABLE', 'OVERLOADED', 'SHUTTING_DOWN', 'NO_LEADER', 'DEADLINE_EXCEEDED', 'RATE_LIMITED', 'INTERNAL',
]);

// gRPC would read a string as base64.
export const bytes = (text) => Buffer.from(text);

/** Conditions and changes for `commit`. A TTL is in milliseconds. */
export class Batch {
  conditions = [];
  mutations = [];

  /** The version is that of `put`, `entry` or `scan`. */
  ifVersion(key, version) {
    return this.#require(key, { versionEquals: `${BigInt(version)}` });
  }

  ifValue(key, value) {
    return this.#require(key, { valueEquals: bytes(value) });
  }

  ifAbsent(key) {
    return this.#require(key, { absent: true });
  }

  ifPresent(key) {
    return this.#require(key, { present: true });
  }

  /** Without a TTL, the key stays for ever. */
  put(key, value, ttlMillis) {
    const pair = { key: bytes(key), value: bytes(value) };
    return this.#change(ttlMillis === undefined ? { put: pair } : { expiringPut: { ...pair, ttlMillis } });
  }

  delete(key) {
    return this.#change({ delete: { key: bytes(key) } });
  }

  /** An empty prefix is refused. */
  deletePrefix(prefix) {
    return this.#change({ deleteRange: { start: bytes(prefix), end: endOfPrefix(bytes(prefix)) } });
  }

  touch(key, ttlMillis) {
    return this.#change({ touch: { key: bytes(key), ttlMillis } });
  }

  /** An absent key counts as 0, and only such a key gets the TTL. */
  increment(key, delta = 1, ttlMillis) {
    const exact = BigInt(delta);
    if (BigInt.asIntN(64, exact) !== exact) throw new RangeError(`the delta ${delta} does not fit 64 bits`);
    return this.#change({ increment: { key: bytes(key), delta: `${exact}`, ttlMillis } });
  }

  #require(key, condition) {
    this.conditions.push({ key: bytes(key), ...condition });
    return this;
  }

  #change(mutation) {
    this.mutations.push(mutation);
    return this;
  }
}

export class SilkKv {
  #nodes;
  #current = 0;
  #deadlineMillis;
  #clientId = randomBytes(16);
  #sequence = 0;

  /** The deadline limits the retries of a call, and how long a watch may be without a node. */
  constructor(endpoints, { credentials = grpc.credentials.createInsecure(), deadlineMillis = 30_000 } = {}) {
    const options = { 'grpc.max_receive_message_length': 32 << 20, 'grpc.max_reconnect_backoff_ms': 1_000 };
    this.#nodes = endpoints.map((endpoint) => ({
      kv: new v1.Kv(endpoint, credentials, options),
      watch: new v1.Watch(endpoint, credentials, options),
    }));
    this.#deadlineMillis = deadlineMillis;
  }

  /** The value as a Buffer, or undefined. */
  async get(key) {
    return (await this.entry(key))?.value;
  }

  /** `{key, value, version, ttlMillis}`, or undefined. A key without a TTL has no `ttlMillis`. */
  async entry(key) {
    const response = await this.#call('Get', { key: bytes(key) });
    return response.found ? entryOf({ ...response, key: bytes(key) }) : undefined;
  }

  /** Returns the key's new version. */
  async put(key, value, ttlMillis) {
    return (await this.write(new Batch().put(key, value, ttlMillis))).version;
  }

  async delete(key) {
    await this.write(new Batch().delete(key));
  }

  /** Gives a key a new TTL. Returns whether the key exists. */
  async touch(key, ttlMillis) {
    return (await this.write(new Batch().ifPresent(key).touch(key, ttlMillis))).applied;
  }

  /** Returns the sum, as a BigInt. */
  async increment(key, delta, ttlMillis) {
    return BigInt((await this.write(new Batch().increment(key, delta, ttlMillis))).counters[0]);
  }

  /**
   * Applies all changes of a Batch if all its conditions hold, and else none. Returns
   * `{applied, failedCondition, versions, counters}`, with an index, strings and BigInts.
   */
  async commit(batch) {
    const { applied, failedCondition, version, versions, counters } = await this.#write('Commit', batch);
    if (!applied) return { applied, failedCondition, versions: [], counters: [] };
    const single = versions.length === 0 && batch.mutations.length === 1;
    const [only] = batch.mutations;
    return {
      applied,
      versions: single ? [only.delete || only.deleteRange ? '0' : version] : versions,
      counters: counters.map(BigInt),
    };
  }

  /**
   * Yields entries in the order of their keys, each once, also when nodes fail. Each of `prefix`,
   * `start`, `end` (exclusive) and `after` narrows the range. `after` is the last key of the page before.
   */
  async *scan({ prefix, start, end, after, reverse = false, limit = Infinity, keysOnly = false, ...unknown } = {}) {
    if (Object.keys(unknown).length > 0) throw new TypeError(`scan has no option ${Object.keys(unknown)}`);
    const range = new Range();
    if (prefix !== undefined) range.narrow(bytes(prefix), endOfPrefix(bytes(prefix)));
    if (start !== undefined) range.narrow(bytes(start));
    if (end !== undefined) range.narrow(undefined, bytes(end));
    if (after !== undefined) range.resumeAt(reverse ? bytes(after) : Buffer.concat([bytes(after), Buffer.of(0)]), reverse);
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

  /** A WriteRequest, which is atomic wherever its keys lie. After an error it may have been applied, but not twice. */
  write(request) {
    return this.#write('Write', request);
  }

  /**
   * Sets keys to the values that `change` computes from their present ones; null deletes a key.
   * If another client changes one of them meanwhile, `change` runs again.
   */
  async transact(keys, change) {
    const retry = new Retry(this.#deadlineMillis);
    for (;;) {
      const { values } = await this.#call('SnapshotGet', { keys: keys.map(bytes) });
      const changed = await change(values.map(({ found, value }) => (found ? value : undefined)));
      const batch = new Batch();
      values.forEach(({ found, version }, i) => (found ? batch.ifVersion(keys[i], version) : batch.ifAbsent(keys[i])));
      keys.forEach((key, i) => (changed[i] === null ? batch.delete(key) : batch.put(key, changed[i])));
      const { applied } = await this.#write('Commit', { ...batch, skipVersions: true });
      if (applied) return changed;
      await retry.pause(new Error(`other clients keep changing ${keys}`));
    }
  }

  /**
   * Yields `{changes, cursor}` without gaps or repeats, also when nodes fail. Start with
   * `{key, prefix}`, or with a cursor that it has yielded. The first event has no changes, and tells
   * that the watch is open.
   */
  async *watch(cursor) {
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

  /** End your watches first. */
  close() {
    this.#nodes.forEach(({ kv, watch }) => [kv, watch].forEach((stub) => stub.close()));
  }

  [Symbol.dispose]() {
    this.close();
  }

  // A shard answers a repeated sequence with its first outcome. Acknowledging takes a session for each
  // shard. Without it, a shard keeps the last 1,024 outcomes, so have fewer writes in flight.
  #write(method, request) {
    const session = { clientId: this.#clientId, sequence: ++this.#sequence, acknowledgedBelow: 1 };
    return this.#call(method, { ...request, session });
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
        if (!isRetried(error)) throw error;
        this.#leave(node);
        await retry.pause(error);
      }
    }
  }

  #leave(node) {
    if (this.#current === node) this.#current = (node + 1) % this.#nodes.length;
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

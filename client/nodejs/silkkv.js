// A small SilkKV client over plain gRPC. Any node accepts its calls and forwards them to the leader,
// so it needs no shard map. It moves on to the next node when one fails.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';

// In the release archive, or else in the sources.
const includeDirs = ['../proto', '../../router/src/main/protobuf'].map((directory) =>
  fileURLToPath(new URL(directory, import.meta.url)));

export const { v1 } = grpc.loadPackageDefinition(
  protoLoader.loadSync(['kv', 'watch', 'admin'].map((name) => `silkkv/v1/${name}.proto`), {
    includeDirs,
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
    const { found, value } = await this.#call('Get', { key: bytes(key) });
    return found ? value : undefined;
  }

  /** Returns the key's new version. */
  async put(key, value) {
    return (await this.write({ mutations: [put(key, value)] })).version;
  }

  /** A WriteRequest, which is atomic wherever its keys lie. After an error it may have been applied, but not twice. */
  write(request) {
    return this.#call('Write', { ...request, session: this.#nextSession() });
  }

  /**
   * Sets keys to the values that `change` computes from their present ones.
   * If another client changes one of them meanwhile, `change` runs again.
   */
  async transact(keys, change) {
    const retry = new Retry(this.#deadlineMillis);
    for (;;) {
      const { values } = await this.#call('SnapshotGet', { keys: keys.map(bytes) });
      const changed = await change(values.map(({ found, value }) => (found ? value : undefined)));
      const { applied } = await this.#call('Commit', {
        session: this.#nextSession(),
        skipVersions: true,
        conditions: values.map(({ found, version }, i) =>
          ({ key: bytes(keys[i]), ...(found ? { versionEquals: version } : { absent: true }) })),
        mutations: keys.map((key, i) => put(key, changed[i])),
      });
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

  // A shard answers a repeated sequence with its first outcome. Acknowledging takes a session for each
  // shard. Without it, a shard keeps the last 1,024 outcomes, so have fewer writes in flight.
  #nextSession() {
    return { clientId: this.#clientId, sequence: ++this.#sequence, acknowledgedBelow: 1 };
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

const isRetried = (error) => RETRIED_CODES.has(grpc.status[error.code]);

const put = (key, value) => ({ put: { key: bytes(key), value: bytes(value) } });

// A node sends something every second, so a silent stream is a dead one.
async function* updatesOf(stream) {
  const expect = () => setTimeout(() => stream.cancel(), SILENCE_MILLIS);
  let silence = expect();
  try {
    for await (const { updates } of stream) {
      clearTimeout(silence);
      yield* updates;
      silence = expect();
    }
  } finally {
    clearTimeout(silence);
  }
  throw Object.assign(new Error('the node has ended the watch'), { reason: 'UNAVAILABLE' });
}

// A cursor has a position for each shard. New positions replace those that they overlap, which
// follows splits and merges.
function advance(cursor, newer) {
  const startsBeforeEnd = (a, b) => b.end.length === 0 || a.start.compare(b.end) < 0;
  const kept = cursor.positions.filter((old) =>
    !newer.some((next) => startsBeforeEnd(old, next) && startsBeforeEnd(next, old)));
  return { ...cursor, positions: [...kept, ...newer].sort((a, b) => a.start.compare(b.start)) };
}

// node replay.ts HOST:PORT,... CALLS.json
// Makes the calls that the Java client has made in SeededCalls.java, and prints a line for each outcome as
// that class does.
import { readFileSync } from 'node:fs';
import grpc from '@grpc/grpc-js';
import { Batch, SilkKv, type Bytes, type Entry, type Integer, type ScanOptions } from '../silkkv.js';

type Step = [method: keyof Batch, key: Bytes, ...rest: (Bytes | Integer)[]];
type Edit = 'keep' | 'append' | 'delete';

const HOUR = 3_600_000;
const [endpoints, file] = process.argv.slice(2);
using kv = new SilkKv(endpoints.split(','), { deadlineMillis: 120_000 });
let watch: ReturnType<SilkKv['watch']>;

const hex = (value: Buffer | undefined) => value?.toString('hex') ?? 'absent';
const hours = (millis: number | string = 0) => `${Math.round(Number(millis) / HOUR)}h`;
const show = (entry: Entry | undefined) => (entry ? `${hex(entry.key)}=${hex(entry.value)}/${hours(entry.ttlMillis)}` : 'absent');
const versionOf = async (key: Bytes) => (await kv.entry(key))?.version ?? '0';

const calls: Record<string, (...args: any[]) => Promise<unknown>> = {
  get: async (key: Bytes) => hex(await kv.get(key)),
  entry: async (key: Bytes) => show(await kv.entry(key)),
  put: async (key: Bytes, value: Bytes, ttl?: Integer) => (await kv.put(key, value, ttl)) === (await versionOf(key)),
  delete: (key: Bytes) => kv.delete(key).then(() => 'deleted'),
  touch: (key: Bytes, ttl: Integer) => kv.touch(key, ttl),
  increment: (key: Bytes, delta: Integer, ttl?: Integer) => kv.increment(key, delta, ttl),
  scan: (options: ScanOptions) => Array.fromAsync(kv.scan(options), show),

  async commit(...steps: Step[]) {
    const batch = new Batch();
    for (const [method, key, ...rest] of steps) {
      // Versions differ between the runs, so a step has the distance from the present one.
      if (method === 'ifVersion') batch.ifVersion(key, BigInt(await versionOf(key)) + BigInt(`${rest[0]}`));
      else Reflect.apply(batch[method], batch, [key, ...rest]);
    }
    const { applied, failedCondition, versions, counters } = await kv.commit(batch);
    if (!applied) return `failed ${failedCondition}`;
    const changes = steps.filter(([method]) => !method.startsWith('if'));
    const current = await Array.fromAsync(changes, async ([method, key], i) =>
      method === 'deletePrefix' || versions[i] === (await versionOf(key)));
    return [...current, ...counters];
  },

  async transact(keys: Bytes[], edits: Edit[]) {
    const edit = (value: Buffer | undefined, i: number) =>
      ({ keep: value ?? null, append: Buffer.concat([value ?? Buffer.of(), Buffer.from('1')]), delete: null })[edits[i]];
    return (await kv.transact(keys, (values) => values.map(edit))).map((value) => hex(value ?? undefined));
  },

  async watch(prefix: Bytes) {
    watch = kv.watch({ key: prefix, prefix: true });
    await watch.next();
    return 'open';
  },

  async changesUpTo(last: string) {
    await kv.put(last, '');
    const seen: string[] = [];
    for await (const { changes } of watch) {
      seen.push(...changes.map(({ kind, key, value, millisLeft }) =>
        (kind === 'PUT' ? `${hex(key)}=${hex(value)}/${hours(millisLeft)}` : `${hex(key)} gone`)));
      if (changes.some(({ key }) => `${key}` === last)) break;
    }
    return seen;
  },
};

const revive = (_: string, value: any) => (value?.hex === undefined ? value : Buffer.from(value.hex, 'hex'));
for (const [method, ...args] of JSON.parse(readFileSync(file, 'utf8'), revive)) {
  const outcome = await calls[method](...args).catch((error) => {
    if (error.code === undefined) throw error;
    return grpc.status[error.code];
  });
  console.log(`${outcome}`);
}

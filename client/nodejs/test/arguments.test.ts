// What the client sends for its arguments, seen at a stand-in for a node. The compiler checks this file too,
// so each @ts-expect-error shows that the declarations refuse what the client refuses.
import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import grpc from '@grpc/grpc-js';
import { Batch, SilkKv, bytes, v1 } from '../silkkv.js';

/** The requests of the current test. */
const sent: any[] = [];
const cursor = { key: bytes('k/'), prefix: true, clusterId: Buffer.alloc(16, 200), positions: [{ shardId: 2, sequence: 7 }] };
const answer = (reply: (request: any) => object): grpc.handleUnaryCall<any, object> => ({ request }, done) => {
  sent.push(request);
  done(null, reply(request));
};
const stored = { found: true, value: bytes('100'), version: 5 };
const node = new grpc.Server();
node.addService((v1.Kv as grpc.ServiceClientConstructor).service, {
  Get: answer(() => stored),
  SnapshotGet: answer(({ keys }) => ({ values: keys.map(() => stored) })),
  Write: answer(() => ({ applied: true, version: 6, counters: [1] })),
  Scan: (call: grpc.ServerWritableStream<any, object>) => {
    sent.push(call.request);
    call.write({});
  },
});
node.addService((v1.Watch as grpc.ServiceClientConstructor).service, {
  Stream: (call: grpc.ServerDuplexStream<any, object>) => call.on('data', ({ open }) => {
    sent.push(open);
    call.write({ updates: [{ opened: cursor }] });
  }),
});
const port = await promisify(node.bindAsync).call(node, '127.0.0.1:0', grpc.ServerCredentials.createInsecure());
const endpoints = [`127.0.0.1:${port}`];
const kv = new SilkKv(endpoints);
beforeEach(() => void sent.splice(0));
after(() => {
  kv.close();
  node.forceShutdown();
});

const first = async <T>(steps: AsyncGenerator<T, void>) => (await steps.next().finally(() => steps.return())).value;

/** Each call must fail with an error of the argument, and write nothing. */
async function refused(calls: (() => unknown)[]) {
  for (const call of calls) {
    await assert.rejects(async () => call(), (error) => {
      assert.ok(error instanceof TypeError || error instanceof RangeError);
      assert.match(error.message, /must be|must have|: |takes no/);
      return true;
    }, `${call}`);
  }
  assert.deepEqual(sent.filter((request) => !request.keys), []);
}

test('a key or a value is text or bytes, wherever it stands', async () => {
  const detached = new Uint8Array(4);
  detached.buffer.transfer();
  const slips: any[] = [['red'], [1, 2], 7, 7n, true, null, {}, { length: 2 }, new Date(0), new Uint16Array([256]),
    new Float64Array([0.5]), new ArrayBuffer(1), new DataView(new ArrayBuffer(1)), Promise.resolve('v'), '\ud83d', detached];
  for (const slip of slips) {
    await refused([
      () => bytes(slip), () => kv.get(slip), () => kv.entry(slip), () => kv.delete(slip),
      () => kv.put(slip, 'v'), () => kv.put('k', slip), () => kv.touch(slip, 1), () => kv.increment(slip),
      () => kv.transact([slip], () => [null]), () => kv.transact(['k'], () => [slip ?? undefined]),
      () => kv.write({ mutations: [{ put: { key: 'k', value: slip } }] }),
      () => first(kv.watch({ key: slip })),
      ...['prefix', 'start', 'end', 'after'].map((bound) => () => first(kv.scan({ [bound]: slip }))),
      () => new Batch().ifAbsent(slip), () => new Batch().ifPresent(slip), () => new Batch().ifVersion(slip, 1),
      () => new Batch().ifValue('k', slip), () => new Batch().putKeepingTtl('k', slip), () => new Batch().deletePrefix(slip),
    ]);
  }
  // @ts-expect-error
  await assert.rejects(kv.put('tags', ['red']), /value must be a string, a Buffer or a Uint8Array, but is an instance of Array/);
});

test('a number is whole and exact', async () => {
  const slips: any[] = [1.5, NaN, -Infinity, 2 ** 53, 2n ** 64n, '', '1e3', '0x10', ' 1', true, null, [1], new Date(5), { ttl: 5 }];
  for (const slip of slips) {
    await refused([
      () => kv.put('k', 'v', slip), () => kv.touch('k', slip), () => kv.increment('k', slip), () => kv.increment('k', 1, slip),
      () => new Batch().ifVersion('k', slip), () => first(kv.scan({ limit: slip })),
      () => kv.write({ mutations: [{ increment: { key: 'k', delta: slip } }] }),
      () => new Batch().boundedIncrement('k', 1, { atMost: slip }), () => new Batch().max('k', slip), () => new Batch().min('k', slip),
    ]);
  }
  await refused([
    () => kv.put('k', 'v', Infinity), () => kv.increment('k', 2n ** 63n),
    () => new Batch().ifVersion('k', -1), () => first(kv.scan({ limit: -1 })),
  ]);

  await kv.commit(new Batch().ifVersion('k', `${2n ** 64n - 1n}`).increment('k', -(2n ** 63n), 60_000n));
  const [{ conditions: [{ versionEquals }], mutations: [{ increment }] }] = sent;
  assert.deepEqual([versionEquals, increment.delta, increment.ttlMillis], ['18446744073709551615', '-9223372036854775808', '60000']);
});

test('no option or argument is ignored', () => refused([
  () => new SilkKv([]), () => new SilkKv(['127.0.0.1']), () => new SilkKv([`${endpoints},${endpoints}`]),
  () => new SilkKv(endpoints, { deadlineMillis: NaN }), () => new SilkKv(endpoints, { deadlineMillis: -1 }),
  // @ts-expect-error
  () => new SilkKv(endpoints[0]),
  // @ts-expect-error
  () => new SilkKv(endpoints, { credential: grpc.credentials.createSsl() }),
  // @ts-expect-error
  () => new SilkKv(endpoints, grpc.credentials.createSsl()),
  // @ts-expect-error
  () => new SilkKv(endpoints, { deadlineMillis: '5s' }),
  // @ts-expect-error
  () => kv.get('a', 'b'),
  // @ts-expect-error
  () => kv.delete('a', 'b'),
  // @ts-expect-error
  () => kv.put('k', 'v', 60, 'NX'),
  // @ts-expect-error
  () => kv.touch('k'),
  // @ts-expect-error
  () => new Batch().putKeepingTtl('k', 'v', 60),
  // @ts-expect-error
  () => kv.commit([new Batch().delete('k')]),
  // @ts-expect-error
  () => kv.write(new Batch().delete('k')),
  // @ts-expect-error
  () => kv.write({ condition: [{ key: 'k', absent: true }], mutations: [{ delete: { key: 'k' } }] }),
  // @ts-expect-error
  () => kv.write({ mutations: [{ put: { key: 'k', value: 'v', ttlMillis: 60 } }] }),
  () => kv.write({ mutations: [{ put: { key: 'a', value: 'v' }, delete: { key: 'b' } }] }),
  () => kv.write({ conditions: [{ key: 'k', versionEquals: 1, valueEquals: 'v' }] }),
  // @ts-expect-error
  () => first(kv.scan('')),
  // @ts-expect-error
  () => first(kv.scan(new Map([['prefix', 'k']]))),
  // @ts-expect-error
  () => first(kv.scan({ keyOnly: true })),
  // @ts-expect-error
  () => first(kv.scan({ reverse: 'false' })),
  // @ts-expect-error
  () => first(kv.watch('k')),
  // @ts-expect-error
  () => first(kv.watch({ prefix: 'k/' })),
  // @ts-expect-error
  () => first(kv.watch({ prefix: true })),
  // @ts-expect-error
  () => first(kv.watch({ key: 'k/', prefx: true })),
]));

test('a transaction has one result for each of its distinct keys', () => refused([
  () => kv.transact([], () => []),
  () => kv.transact(['a'], () => ['1', '2']),
  () => kv.transact(['a', 'b'], () => ['1']),
  () => kv.transact(['a', bytes('a')], ([from, to]) => [`${Number(from) - 30}`, `${Number(to) + 30}`]),
  // @ts-expect-error
  () => kv.transact('a', () => ['1']),
  // @ts-expect-error
  () => kv.transact(['a'], ['1']),
  // @ts-expect-error
  () => kv.transact(['a'], () => '3'),
  // @ts-expect-error
  () => kv.transact(['a'], () => {}),
  // @ts-expect-error
  () => kv.transact(['a'], ([a]) => [Number(a) + 1]),
  // @ts-expect-error
  () => kv.transact(['a'], (values) => values.map(async () => '1')),
  // @ts-expect-error
  () => kv.transact(['a'], () => ['1'], { ttlMillis: 60 }),
]));

test('a transaction keeps TTLs, and may wait', async () => {
  const result: readonly [Buffer, null] = await kv.transact(['a', 'b'], async ([a = bytes('')]) => [a, null]);
  assert.deepEqual(result, [bytes('100'), null]);
  assert.deepEqual(sent[1].mutations, [{ putKeepingTtl: { key: bytes('a'), value: bytes('100') } }, { delete: { key: bytes('b') } }]);
});

test('a call takes its arguments as they were', async () => {
  const key = bytes('k');
  const keys = [key];
  const range = { prefix: key };
  const batch = new Batch().delete(key);
  const entry = kv.entry(key);
  const calls = [kv.put(key, key), kv.commit(batch), kv.write({ mutations: [{ delete: { key } }] }), kv.transact(keys, () => [null])];
  const streams = [kv.scan(range), kv.watch({ key })];
  key.fill('x');
  keys.push(key);
  range.prefix = bytes('x');
  batch.delete(key);
  await Promise.all([...calls, ...streams.map((steps) => first<unknown>(steps))]);

  assert.deepEqual((await entry)?.key, bytes('k'));
  assert.equal(sent.length, 8);
  assert.doesNotMatch(JSON.stringify(sent), new RegExp(`"data":\\[${key[0]}\\]`));
});

test('a watch takes text, options from a sandbox, and a stored cursor', async () => {
  const event = await first(kv.watch(runInNewContext("({ key: 'k/', prefix: true })")));
  assert.deepEqual([sent[0].key, sent[0].prefix], [bytes('k/'), true]);
  assert.ok(event);
  await first(kv.watch(JSON.parse(JSON.stringify(event.cursor))));
  await first(kv.watch(structuredClone(event.cursor)));
  assert.deepEqual(sent.slice(1), [event.cursor, event.cursor]);
});

test('the declarations have the methods of the classes', () => {
  const ofClient: Record<keyof SilkKv & string, 1> =
    { get: 1, entry: 1, put: 1, delete: 1, touch: 1, increment: 1, commit: 1, write: 1, transact: 1, scan: 1, watch: 1, close: 1 };
  const ofBatch: Record<keyof Batch, 1> =
    { ifVersion: 1, ifValue: 1, ifAbsent: 1, ifPresent: 1, put: 1, putKeepingTtl: 1, delete: 1, deletePrefix: 1, touch: 1, increment: 1,
      boundedIncrement: 1, max: 1, min: 1, withoutCounters: 1 };
  for (const [{ prototype }, declared] of [[SilkKv, ofClient], [Batch, ofBatch]] as const) {
    assert.deepEqual(Object.getOwnPropertyNames(prototype).sort(), ['constructor', ...Object.keys(declared)].sort());
  }
});

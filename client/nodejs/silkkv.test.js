// ENDPOINTS=HOST:PORT,... PROTOS=DIRECTORY-OF-ALL-PROTO-FILES node --test
// For a new cluster with one shard, which these tests split and merge.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import protoLoader from '@grpc/proto-loader';
import { Batch, SilkKv, bytes } from './silkkv.js';

const SHARD = 2;
const endpoints = process.env.ENDPOINTS.split(',');
const patient = { deadlineMillis: 120_000 };
const kv = new SilkKv(endpoints, patient);
const { Admin } = grpc.loadPackageDefinition(
  protoLoader.loadSync('silkkv/v1/admin.proto', { includeDirs: [process.env.PROTOS], longs: String })).silkkv.v1;
const admins = endpoints.map((endpoint) => new Admin(endpoint, grpc.credentials.createInsecure()));
after(() => [kv, ...admins].forEach((client) => client.close()));

/** A client that begins at the first node, through a link that can swallow all answers, or break. */
async function behindALink(t) {
  const [host, port] = endpoints[0].split(':');
  const link = { silent: false, bytesLeft: Infinity };
  const server = net.createServer((client) => {
    const node = net.connect(port, host);
    client.on('error', () => {}).pipe(node);
    node.on('error', () => {}).on('data', (answer) => {
      if ((link.bytesLeft -= answer.length) < 0) client.destroy();
      else if (!link.silent) client.write(answer);
    });
    t.after(() => [client, node].forEach((socket) => socket.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new SilkKv([`127.0.0.1:${server.address().port}`, endpoints[1]], patient);
  t.after(() => [client, server].forEach((each) => each.close()));
  return { client, link };
}

/** Only one node takes a change of shards, and only once the change before is complete. */
async function change(method, request) {
  for (let attempt = 1; ; attempt++) {
    const admin = admins[attempt % admins.length];
    try {
      return await promisify(admin[method]).call(admin, request);
    } catch (error) {
      if (attempt === 600) throw error;
      await sleep(100);
    }
  }
}

async function take(watch, count) {
  const keys = [];
  for (;;) {
    const { changes, cursor } = (await watch.next()).value;
    keys.push(...changes.map(({ key }) => `${key}`));
    if (keys.length >= count) return { keys: keys.sort(), cursor };
  }
}

async function keysOf(scan) {
  const keys = [];
  for await (const { key } of scan) keys.push(`${key}`);
  return keys;
}

test('a write whose answer is lost applies once', async (t) => {
  const { client, link } = await behindALink(t);
  const increment = { mutations: [{ increment: { key: bytes('counter'), delta: 1 } }] };
  await client.write(increment);
  link.silent = true;
  assert.deepEqual((await client.write(increment)).counters, ['2']);
  assert.equal(`${await kv.get('counter')}`, '2');
});

test('a refusal is not retried', async () => {
  await assert.rejects(kv.put('k'.repeat(20_000), ''), { code: grpc.status.INVALID_ARGUMENT });
  await assert.rejects(kv.commit(new Batch().deletePrefix('')), { code: grpc.status.INVALID_ARGUMENT });
  const tireless = new SilkKv(endpoints, { deadlineMillis: Infinity });
  await assert.rejects(tireless.put('k', Buffer.alloc(9 << 20)).finally(() => tireless.close()), /8388608/);
  const foreign = { key: bytes('k'), clusterId: Buffer.alloc(16), positions: [{ shardId: SHARD }] };
  await assert.rejects(kv.watch(foreign).next(), { reason: 'INVALID_ARGUMENT' });
});

test('a watch passes a split, a silent node and a merge, and resumes from its cursor', async (t) => {
  const { client, link } = await behindALink(t);
  const watch = client.watch({ key: bytes('w/'), prefix: true });
  await watch.next();
  // In all, more writes than a shard keeps outcomes, and more bytes than any window.
  const round = async (name) => {
    const keys = Array.from({ length: 300 }, (_, i) => `w/${i % 10}/${name}/${i}`).sort();
    await Promise.all(Array.from({ length: 20 }, async (_, lane) => {
      for (let i = lane; i < keys.length; i += 20) await kv.put(keys[i], 'v'.repeat(1_000));
    }));
    return keys;
  };
  const delivers = async (from, written) => {
    const { keys, cursor } = await take(from, written.length);
    assert.deepEqual(keys, written);
    return cursor;
  };

  const { newShardId } = await change('SplitShard', { shardId: SHARD, at: bytes('w/5') });
  assert.equal((await delivers(watch, await round('split'))).positions.length, 2);
  link.silent = true;
  await delivers(watch, await round('silent'));
  await change('MergeShards', { leftShardId: SHARD, rightShardId: newShardId });
  const cursor = await delivers(watch, await round('merged'));
  await watch.return();

  const missed = await round('away');
  const resumed = kv.watch(cursor);
  await delivers(resumed, missed);
  await resumed.return();
});

test('keys expire, count and are deleted', async () => {
  const hour = 3_600_000;
  const version = await kv.put('t', 'v');
  assert.deepEqual(await kv.entry('t'), { key: bytes('t'), value: bytes('v'), version });
  await kv.put('t', 'v', hour);
  assert.ok((await kv.entry('t')).ttlMillis > 0);
  assert.equal(await kv.touch('t', 1), true);
  while (await kv.get('t')) await sleep(20);
  assert.equal(await kv.touch('t', hour), false);

  assert.equal(await kv.increment('n', 2n ** 62n, hour), 2n ** 62n);
  assert.equal(await kv.increment('n', -1), 2n ** 62n - 1n);
  assert.ok((await kv.entry('n')).ttlMillis > 0);
  await assert.rejects(kv.increment('n', 2n ** 64n), RangeError);
  await kv.delete('n');
  assert.equal(await kv.increment('n'), 1n);
  await kv.transact(['n'], () => [null]);
  assert.equal(await kv.get('n'), undefined);
});

test('a commit applies all or nothing, across shards', async () => {
  let shards;
  do ({ shards } = (await change('GetShardMap', {})).map);
  while (shards.length > 1);
  await change('SplitShard', { shardId: shards[0].shardId, at: bytes('s/5') });
  const { versions: [version] } = await kv.commit(new Batch().put('c/1', 'a'));
  const batch = (value) =>
    new Batch().ifVersion('c/1', version).ifAbsent('x').ifValue('c/1', value).deletePrefix('c/').put('x', 'b').increment('y', 7);

  assert.deepEqual(await kv.commit(batch('other')), { applied: false, failedCondition: 2, versions: [], counters: [] });
  assert.equal(await kv.get('x'), undefined);
  const { applied, versions, counters } = await kv.commit(batch('a'));
  assert.deepEqual([applied, versions[1], counters], [true, (await kv.entry('x')).version, [7n]]);
  assert.equal(await kv.get('c/1'), undefined);
});

test('concurrent commits keep a quota, and a refusal names it', async () => {
  const create = (i) => kv.commit(
    new Batch().boundedIncrement('quota', 1, { atMost: 5 }).increment('z/made').max('z/max', i).min('z/min', i).withoutCounters());
  const refusals = (await Promise.allSettled(Array.from({ length: 12 }, () => create(7)))).flatMap((each) => each.reason ?? []);

  assert.deepEqual(refusals.map(({ reason, key }) => `${reason} ${key}`), Array(7).fill('BOUND_EXCEEDED quota'));
  assert.deepEqual((await Promise.all(['quota', 'z/made', 'z/max', 'z/min'].map((key) => kv.get(key)))).map(String), ['5', '5', '7', '7']);
  await kv.write({ mutations: [{ boundedIncrement: { increment: { key: 'quota', delta: -1 }, atLeast: 0 } }], skipCounters: true });
  assert.equal(`${await kv.get('quota')}`, '4');
});

test('a scan stays in its range, and passes a broken link', async (t) => {
  const keys = Array.from({ length: 10 }, (_, i) => `s/${i}`);
  for (const key of ['s', ...keys, 's0']) await kv.put(key, 'v'.repeat(300_000));
  const scan = (options) => keysOf(kv.scan({ prefix: 's/', keysOnly: true, ...options }));

  assert.deepEqual(await scan({ start: 's/3', end: 'z', limit: 4 }), keys.slice(3, 7));
  assert.deepEqual(await scan({ after: 's/7' }), ['s/8', 's/9']);
  assert.deepEqual(await scan({ after: 's/2', reverse: true }), ['s/1', 's/0']);
  assert.deepEqual(await scan({ after: '', reverse: true }), []);
  await assert.rejects(scan({ prefx: 's/' }), /no option prefx/);
  for (const reverse of [false, true]) {
    const { client, link } = await behindALink(t);
    link.bytesLeft = 1_000_000;
    assert.deepEqual(
      await keysOf(client.scan({ prefix: 's/', reverse, limit: 9 })),
      reverse ? keys.slice(1).reverse() : keys.slice(0, 9));
  }
});

test('concurrent transactions lose no update', async () => {
  const keys = ['a', 'z'];
  await Promise.all(Array.from({ length: 10 }, () =>
    kv.transact(keys, ([a = 0, z = 0]) => [`${+a - 1}`, `${+z + 1}`])));
  assert.deepEqual((await Promise.all(keys.map((key) => kv.get(key)))).map(String), ['-10', '10']);
});

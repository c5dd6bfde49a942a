// node example.js [HOST:PORT,...]
import { Batch, SilkKv } from './silkkv.js';

const endpoints = (process.argv[2] ?? '127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420').split(',');

using kv = new SilkKv(endpoints);
const watch = kv.watch({ key: 'account/bob' });
await watch.next(); // It is open now.

await kv.put('account/ada', '100');
await kv.transact(['account/ada', 'account/bob'], ([ada, bob = 0]) => [`${Number(ada) - 30}`, `${Number(bob) + 30}`]);
for await (const { key, value } of kv.scan({ prefix: 'account/' })) console.log(`${key} has ${value}`);

await kv.put('session/1', 'ada', 60_000); // Expires in a minute.
const { version } = await kv.entry('session/1');
const { applied } = await kv.commit(new Batch().ifVersion('session/1', version).delete('session/1').increment('logouts'));
console.log(`logged out: ${applied}, visit ${await kv.increment('visits')}`);

for await (const { changes } of watch) {
  changes.forEach(({ kind, key, value }) => console.log(`${kind} ${key} ${value}`));
  if (changes.length > 0) break;
}

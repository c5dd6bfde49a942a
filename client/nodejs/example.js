// node example.js [HOST:PORT,...]
import { SilkKv, bytes } from './silkkv.js';

const endpoints = (process.argv[2] ?? '127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420').split(',');

const kv = new SilkKv(endpoints);
const watch = kv.watch({ key: bytes('account/bob') });
await watch.next(); // It is open now.

await kv.put('account/ada', '100');
await kv.transact(['account/ada', 'account/bob'], ([ada, bob = 0]) => [`${Number(ada) - 30}`, `${Number(bob) + 30}`]);
console.log(`ada has ${await kv.get('account/ada')}`);

for await (const { changes } of watch) {
  changes.forEach(({ kind, key, value }) => console.log(`${kind} ${key} ${value}`));
  if (changes.length > 0) break;
}
kv.close();

// The load of RedisLibrariesIT. Its arguments are the ports of the gateways. Standard input ends when
// the leader is dead. No TTL ends during a run, so the speed of the machine decides nothing.
const Redis = require('ioredis');
const {RateLimiterRedis} = require('rate-limiter-flexible');
const {default: Redlock} = require('redlock');

const HOUR = 3600, LIMIT = 20, CALLS = 30, TURNS = 30;
const connect = () => process.argv.slice(2).flatMap(port => [1, 2, 3].map(() => new Redis(+port, '127.0.0.1')));

let holders = 0, mostHolders = 0, turns = 0, lastTurn = Infinity, calls = 0;
const admitted = [];
process.stdin.resume().on('end', () => lastTurn = turns + TURNS);

// Nothing has run after TRYAGAIN, which a slow election may cause.
const patiently = call => call().catch(error => /^TRYAGAIN/.test(error.message) ? patiently(call) : Promise.reject(error));

async function countUnderLock(redis) {
  const locks = new Redlock([redis], {retryCount: 10000, retryDelay: 40, retryJitter: 20});
  while (turns < lastTurn) {
    let lock = await locks.acquire(['lock'], HOUR * 1000);
    mostHolders = Math.max(mostHolders, ++holders);
    const count = Number(await patiently(() => redis.get('count')));
    lock = await lock.extend(HOUR * 1000);
    await patiently(() => redis.set('count', count + 1));
    if (++turns === TURNS) console.log('under load');
    holders--;
    await lock.release();
  }
}

// All clients exhaust one caller's limit after another, so the kill falls into one of them.
async function callLimited(redis) {
  const limiter = new RateLimiterRedis({storeClient: redis, points: LIMIT, duration: HOUR});
  while (turns < lastTurn || calls % CALLS !== 0) {
    const caller = Math.floor(calls++ / CALLS);
    admitted[caller] ??= 0;
    try {
      await patiently(() => limiter.consume(`caller${caller}`));
      admitted[caller]++;
    } catch (refusal) {
      if (refusal instanceof Error) throw refusal;
    }
  }
}

const clients = connect();
Promise.all([...clients.map(countUnderLock), ...connect().map(callLimited)]).then(async () => {
  console.log(`most holders: ${mostHolders}`);
  console.log(`lost updates: ${turns - await clients[0].get('count')}`);
  console.log(`admitted of ${CALLS} calls: ${[...new Set(admitted)]}`);
  process.exit(0);
});

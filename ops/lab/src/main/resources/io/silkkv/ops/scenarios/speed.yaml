# The speed of single steps of the storage engine, beside RocksDB.
kind: speed
minutes: 2
keys: 1000000
seconds: 1
rounds: 3
trial: {keys: 10000, seconds: 0.1, rounds: 1}

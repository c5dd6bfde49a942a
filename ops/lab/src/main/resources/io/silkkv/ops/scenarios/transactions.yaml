# What transactions cost beside puts.
kind: transactions
minutes: 4
inflight: 64
accounts: 100000
seconds: 2
rounds: 3
warm-up-rounds: 4
trial: {seconds: 1, rounds: 1, warm-up-rounds: 0}

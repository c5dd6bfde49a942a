/*
 * The values that increments return in transactions across shards, for Spin. Run ./check.
 *
 * Three transactions each add 1 to two counters in different shards, and return both new values. In
 * a serial order they return (1, 1), (2, 2) and so on. Any part may vote no, and does on overflow.
 * commit.pml covers lost steps, splits, merges and backups.
 *
 * A part either locks its counter from the vote to the commit, or casts the deciding vote: it is
 * asked after the other's yes, and writes at once. Both are strictly serializable.
 *
 * Sharing the lock among increments is not, whenever the value is fixed:
 *
 *   SHARED_VALUE_AT_VOTE    T0 votes 1, T1 votes 2, T0 aborts. T1 returns 2, and the counter is 1.
 *   SHARED_VALUE_AT_COMMIT  The shards commit T0 and T1 in opposite orders. T0 returns (1, 2).
 */

#define TRANSACTIONS 3
#define LARGEST 2

byte counter[2];
byte holders[2];
byte returned; /* bit n: a caller has got the value n */
byte seen;     /* the highest value that a caller or the reader has got */
byte ended;

#if defined(SHARED_VALUE_AT_VOTE) || defined(SHARED_VALUE_AT_COMMIT)
#define MAY_LOCK(s) true
#else
#define MAY_LOCK(s) (holders[s] == 0)
#endif

#ifdef DECIDE_PAST_LOCK
#define MAY_DECIDE(s) true
#else
#define MAY_DECIDE(s) (holders[s] == 0)
#endif

#define MAY_VOTE(s) (!refused && value[s] == 0 && counter[s] + holders[s] < LARGEST)
#define COMMITTED (value[0] != 0 && value[1] != 0)

#ifdef SHARED_VALUE_AT_COMMIT
#define MAY_ANSWER (COMMITTED && !locked[0] && !locked[1])
#else
#define MAY_ANSWER COMMITTED
#endif

inline vote(s) {
  MAY_VOTE(s) && MAY_LOCK(s) ->
  holders[s]++;
  locked[s] = true;
  value[s] = counter[s] + holders[s]
}

inline decide(s) {
  MAY_VOTE(s) && MAY_DECIDE(s) && value[1 - s] != 0 ->
  counter[s]++;
  value[s] = counter[s]
}

inline finish(s) {
  locked[s] && (COMMITTED || refused) ->
  counter[s] = counter[s] + COMMITTED;
#ifdef SHARED_VALUE_AT_COMMIT
  value[s] = (COMMITTED -> counter[s] : value[s]);
#endif
  holders[s]--;
  locked[s] = false
}

active [TRANSACTIONS] proctype Transaction() {
  byte value[2], before;
  bool locked[2], refused, answered;
  before = seen;
  do
  :: d_step { vote(0) }
  :: d_step { vote(1) }
  :: d_step { decide(0) }
  :: d_step { decide(1) }
  :: d_step { !COMMITTED && !refused -> refused = true }
  :: d_step { finish(0) }
  :: d_step { finish(1) }
  :: d_step {
      MAY_ANSWER && !answered ->
      assert(value[0] == value[1] && value[0] > before && (returned & (1 << value[0])) == 0);
      returned = returned | (1 << value[0]);
      seen = (value[0] > seen -> value[0] : seen);
      answered = true
    }
  :: atomic { (answered || refused) && !locked[0] && !locked[1] -> ended++; break }
  od
}

/* A get waits for locks, and never goes back behind what anybody has seen. */
inline get(s) {
  holders[s] == 0 ->
  assert(counter[s] >= seen);
  seen = counter[s]
}

active proctype Reader() {
  do
  :: d_step { get(0) }
  :: d_step { get(1) }
  :: d_step { /* The callers have got exactly the values from 1 to the last. */
      ended == TRANSACTIONS -> assert(counter[0] == counter[1] && returned == (2 << counter[0]) - 2)
    }
  od
}

/*
 * The commit protocol of transactions across shards, for Spin. Run ./check.
 *
 * A client sends one call to two nodes, and each coordinates an attempt. The call has a condition
 * on key 0, and writes keys 1 and 2. Key 1 is its home. Meanwhile shards split and merge. With
 * BACKUP, a backup takes the place of the second attempt.
 *
 * Raft is taken for granted: a shard applies one step at a time, and keeps what it applied.
 *
 * There are no channels. `heard` has every reply that a shard ever gave, and a step may be applied
 * whenever those replies would let somebody send it. That covers steps that are lost, late or
 * repeated, coordinators that die, and any number of leaders that finish an attempt. Only a
 * Prepare is never repeated, unless it was refused.
 *
 * A set of keys is a byte with one bit for each. A shard is named by its first key.
 *
 * Each other `#ifdef` takes one rule away, and Spin must then find a violation.
 */

#define KEYS 3
#define ALL 7
#define WRITTEN 6
#define HOME 1
#define RESHAPES 2

#define BIT(key) (1 << (key))
#define HAS(keys, key) (((keys) & BIT(key)) != 0)
#define FIRST(keys) ((keys) & -(keys))

mtype = { COMMITTED, FAILED };

/* What a shard knows of an attempt. */
typedef Intent {
  byte parts;     /* the keys of the parts that have voted yes; 0 for no record */
  byte locked;    /* this shard's keys among them, with their mutations */
  bool committed;
  bool floor      /* the floor of the attempt's coordinator has reached it */
};

typedef Shard {
  byte keys;
  mtype outcome; /* of the call, in the session table */
  Intent intent[2]
};

typedef Replies {
  byte yes;     /* keys whose part has voted yes */
  byte decided; /* keys whose shard has acknowledged the commit */
  bool no;
  bool failed   /* a no because of the condition */
};

typedef Attempt {
  byte part[KEYS]; /* for each key, all keys of its part; 0 before the attempt begins */
  byte under_way;  /* keys whose Prepare may still arrive */
  byte applied;    /* keys whose mutations are in an engine */
  Replies heard
};

/* The backup, as far as it concerns attempt 0. */
typedef Cut {
  bool held;
  byte yes;     /* keys whose part voted yes before the hold */
  bool due;     /* the last yes came before the hold */
  bool decided; /* so did the last acknowledgement of the commit */
  byte pinned, applied, parts, locked;
  bool committed
};

Shard shard[KEYS];
byte owner[KEYS];
Attempt attempt[2];
Cut cut;
byte reshapes;

#define COMMITS(a) (attempt[a].heard.yes == ALL)

/* In the processes below: attempt a, as seen through key k. */
#define HERE shard[owner[k]]
#define MINE HERE.intent[a]
#define OTHER HERE.intent[1 - a]
#define PART attempt[a].part[k]
#define HEARD attempt[a].heard
#define LEADS_PART (FIRST(PART) == BIT(k))
#define UNDER_WAY (LEADS_PART && HAS(attempt[a].under_way, k))

#define CONFLICTS ((OTHER.locked & PART & WRITTEN) != 0)
#define ANSWERED (HAS(PART, HOME) && HERE.outcome != 0)
#define MAY_VOTE_YES ((PART & ~HERE.keys) == 0 && !MINE.floor && !CONFLICTS && !ANSWERED)

inline arrive() {
#ifdef PREPARE_TWICE
  skip
#else
  attempt[a].under_way = attempt[a].under_way & ~PART
#endif
}

inline vote_yes() {
  arrive();
  MINE.parts = MINE.parts | PART;
  MINE.locked = MINE.locked | PART;
  HEARD.yes = HEARD.yes | PART
}

/* Moved, Locked, overload or any other refusal, which the coordinator takes as final. */
inline refuse() {
  arrive();
  HEARD.no = true
}

inline raise_floor() {
#ifdef NO_FLOORS
  skip
#else
  MINE.floor = true
#endif
}

inline drop(record) {
  record.parts = 0;
  record.locked = 0;
  record.committed = false
}

inline commit() {
  if
  :: MINE.parts != 0 && !MINE.committed ->
    HERE.outcome = (HAS(MINE.locked, HOME) -> COMMITTED : HERE.outcome);
    attempt[a].applied = attempt[a].applied | MINE.locked;
    MINE.locked = 0;
    MINE.committed = true
  :: else
  fi;
  HEARD.decided = HEARD.decided | HERE.keys
}

#ifdef ABORT_BY_TIMEOUT
#define MAY_ABORT (PART != 0)
#else
#define MAY_ABORT HEARD.no
#endif

/* The client hears of a failed condition only from the session table. */
#ifdef FAILURE_PAST_LOCK
#define MAY_RECORD_FAILURE (k == HOME && HEARD.failed && HERE.outcome == 0)
#else
#define MAY_RECORD_FAILURE \
  (k == HOME && HEARD.failed && HERE.outcome == 0 && !HAS(OTHER.locked, HOME))
#endif

/* During a backup's hold, only steps that may have been proposed before it are applied. */
#ifdef COMMIT_IN_HOLD
#define MAY_COMMIT COMMITS(a)
#else
#define MAY_COMMIT (cut.held -> cut.due : COMMITS(a))
#endif

/* A part that is asked after the yes of all others may commit together with its vote. */
#if defined(EARLY_DECISION)
#define MAY_DECIDE true
#elif defined(DECISION_IN_HOLD)
#define MAY_DECIDE ((HEARD.yes | PART) == ALL)
#else
#define MAY_DECIDE (((cut.held -> cut.yes : HEARD.yes) | PART) == ALL)
#endif

#if defined(EARLY_FORGET)
#define MAY_FORGET HAS(HEARD.decided, k)
#elif defined(FORGET_IN_HOLD)
#define MAY_FORGET (HEARD.decided == ALL)
#else
#define MAY_FORGET (cut.held -> cut.decided : HEARD.decided == ALL)
#endif

/* The steps of attempt a that are addressed to key k. */
proctype Steps(byte a, k) {
  do
  :: d_step { UNDER_WAY && MAY_VOTE_YES -> vote_yes() }
  :: d_step { UNDER_WAY && MAY_VOTE_YES && MAY_DECIDE -> vote_yes(); commit() }
  :: d_step { UNDER_WAY && MAY_VOTE_YES && k == 0 -> refuse(); HEARD.failed = true }
  :: d_step { UNDER_WAY -> refuse() }
  :: d_step { /* Inquire */
      LEADS_PART && (MINE.parts & PART) == 0 -> raise_floor(); HEARD.no = true
    }
  :: d_step { MAY_COMMIT -> commit() }
  :: d_step { MAY_ABORT -> drop(MINE) }
  :: d_step { MAY_RECORD_FAILURE -> drop(MINE); HERE.outcome = FAILED }
  :: d_step { MAY_FORGET && MINE.committed -> drop(MINE) }
  od
}

hidden byte i, lower;

/* An attempt fixes its parts by the shards of the moment. Keys of one shard make a plain write. */
proctype Coordinator(byte a) {
  d_step {
    shard[0].keys != ALL ->
    for (i : 0 .. KEYS - 1) { attempt[a].part[i] = shard[owner[i]].keys }
    attempt[a].under_way = ALL
  }
}

#define LOWER shard[lower]
#define UPPER shard[k]
#define PREPARED(record) (record.parts != 0 && !record.committed)

inline move_upper(from, to) {
  to = from & ~(BIT(k) - 1);
  from = from & (BIT(k) - 1)
}

/* A half keeps the parts that reach into it. */
#define REACHING(half, key) (HAS(half.keys, key) -> attempt[i].part[key] : 0)
inline clip(half) {
  half.intent[i].parts = (half.intent[i].parts
    & (REACHING(half, 0) | REACHING(half, 1) | REACHING(half, 2)));
  half.intent[i].committed = half.intent[i].committed && half.intent[i].parts != 0
}

inline split() {
  lower = owner[k];
  move_upper(LOWER.keys, UPPER.keys);
  UPPER.outcome = LOWER.outcome;
  for (i : 0 .. 1) {
    UPPER.intent[i].parts = LOWER.intent[i].parts;
    move_upper(LOWER.intent[i].locked, UPPER.intent[i].locked);
    UPPER.intent[i].committed = LOWER.intent[i].committed;
    clip(LOWER);
    clip(UPPER);
#ifdef SPLIT_LOSES_VOTES
    drop(UPPER.intent[i]);
#endif
    UPPER.intent[i].floor = LOWER.intent[i].floor
  }
}

inline merge() {
  lower = owner[k - 1];
  LOWER.keys = LOWER.keys | UPPER.keys;
  LOWER.outcome = (LOWER.outcome != 0 -> LOWER.outcome : UPPER.outcome);
  for (i : 0 .. 1) {
#ifdef MERGE_PREFERS_MARK
    LOWER.intent[i].committed = LOWER.intent[i].committed || UPPER.intent[i].committed;
#else
    LOWER.intent[i].committed = ((LOWER.intent[i].committed || UPPER.intent[i].committed)
      && !PREPARED(LOWER.intent[i]) && !PREPARED(UPPER.intent[i]));
#endif
    LOWER.intent[i].parts = LOWER.intent[i].parts | UPPER.intent[i].parts;
    LOWER.intent[i].locked = LOWER.intent[i].locked | UPPER.intent[i].locked;
#ifndef MERGE_LOSES_FLOORS
    LOWER.intent[i].floor = LOWER.intent[i].floor || UPPER.intent[i].floor;
#endif
    drop(UPPER.intent[i]);
    UPPER.intent[i].floor = false
  }
  UPPER.keys = 0;
  UPPER.outcome = 0
}

/* Splits at key k, or merges there. */
proctype Boundary(byte k) {
  do
  :: d_step {
      reshapes < RESHAPES && !cut.held ->
      if
      :: owner[k] != k -> split()
      :: else -> merge()
      fi;
      for (i : 1 .. KEYS - 1) { owner[i] = (shard[i].keys != 0 -> i : owner[i - 1]) }
      reshapes++
    }
  od
}

inline pin(s) {
  (shard[s].keys & ~cut.pinned) != 0 ->
  cut.pinned = cut.pinned | shard[s].keys;
  cut.applied = cut.applied | (attempt[0].applied & shard[s].keys);
  cut.parts = cut.parts | shard[s].intent[0].parts;
  cut.locked = cut.locked | shard[s].intent[0].locked;
  cut.committed = cut.committed || shard[s].intent[0].committed
}

#define RESTORED (cut.applied | (cut.parts == ALL || cut.committed -> cut.locked : 0))

/* Shards are pinned one after another. A restore has all of an attempt, or none. */
proctype Backup() {
  d_step {
    cut.held = true;
    cut.yes = attempt[0].heard.yes;
    cut.due = COMMITS(0);
    cut.decided = (attempt[0].heard.decided == ALL)
  }
  do
  :: d_step { pin(0) }
  :: d_step { pin(1) }
  :: d_step { pin(2) }
  :: d_step {
      cut.pinned == ALL -> assert((RESTORED == ALL && COMMITS(0)) || (RESTORED == 0 && !cut.due))
    }
  od
}

/*
 * After the last yes, each key either has its mutation or is locked and can still get it. So a read
 * that waits for locks sees all of them. Before it, no key has its mutation.
 */
#define LOCKED_IN(s, a) (shard[s].intent[a].committed -> 0 : shard[s].intent[a].locked)
#define LOCKED(a) (LOCKED_IN(0, a) | LOCKED_IN(1, a) | LOCKED_IN(2, a))
#define ATOMIC(a) (COMMITS(a) -> (attempt[a].applied ^ LOCKED(a)) == ALL : attempt[a].applied == 0)

/* The call commits once at most, and not if the client may have heard that it failed. */
#define ONE_OUTCOME (COMMITS(0) + COMMITS(1) + (shard[owner[HOME]].outcome == FAILED) <= 1)

init {
  atomic {
    shard[0].keys = BIT(0) | BIT(1);
    shard[2].keys = BIT(2);
    owner[2] = 2;
    run Steps(0, 0); run Steps(0, 1); run Steps(0, 2); run Coordinator(0);
#ifdef BACKUP
    run Backup();
#else
    run Steps(1, 0); run Steps(1, 1); run Steps(1, 2); run Coordinator(1);
#endif
    run Boundary(1); run Boundary(2)
  }
  atomic { !(ATOMIC(0) && ATOMIC(1) && ONE_OUTCOME) -> assert(false) }
}

/*
 * Elections, promises and reads of one group with three voters, for Spin. Run ./check elections.
 *
 * It checks that a term has one leader at most, and that no read is stale: by the lease, by a round
 * of the majority, or beyond the bound of its age. A read counts as stale as soon as a later leader
 * is elected. So the model needs no logs, and any voter may win.
 *
 * What must not matter for safety is left to chance:
 *
 * - Suspicions are arbitrary, and a voter may act on vacancies that a majority told long ago. So it
 *   campaigns, without a pre-vote, whenever its own promise is over. That covers Ratis' timers too.
 * - Lease reads may be switched at any time. So each request asks for a promise or does not, and
 *   each read may use the lease. A leader of release 0.6.0 is one that always asks.
 * - Any request that was ever sent may arrive again, and any message may be lost.
 *
 * Time passes in ticks, at one rate for all. A request that counts for its leader arrives at once,
 * which makes the lease end as late as it can, relative to the promise.
 *
 * The default search checks the lease. With ROUNDS, it checks the other reads instead. Nobody
 * promises anything there, which only allows more elections.
 *
 * Each other `#ifdef` takes one rule away, and Spin must then find a violation.
 */

#define VOTERS 3
#define TERMS 3
#define NOBODY VOTERS

/* In ticks: the length of a promise, and of a lease. */
#define TIMEOUT 2

#define DOWN(timer) timer = (timer > 0 -> timer - 1 : 0)
#define UP(age) age = (age < TIMEOUT -> age + 1 : TIMEOUT)

mtype = { FOLLOWER, CANDIDATE, LEADER };

typedef Voter {
  /* These two are on its disk. */
  byte term;
  bool voted;

  mtype role = FOLLOWER;
  byte heard;   /* the term of the newest leader that it has heard, while it keeps a promise */
  byte promise; /* ticks left */
  byte young;   /* ticks left of the wait after its start */
  bool backed;  /* a candidate that another voter has voted for */

  /* Of a leader. */
  byte lease;            /* ticks left */
  byte age = TIMEOUT;    /* of its newest acknowledged request; TIMEOUT for any more */
  byte ordered = NOBODY; /* whom it has told to campaign; its lease is suspended meanwhile */
  bool ended;            /* its lease, for good */

  /* What a leader does not know. */
  bool deposed;
  byte deposed_age
};

/* The answer that is under way. */
typedef Ack {
  byte to = NOBODY;
  byte age;   /* of its request */
  bool asked; /* for a promise */
  bool late   /* the request was sent after a later leader's election */
};

Voter voter[VOTERS];
Ack ack;
byte leader[TERMS + 1] = NOBODY;
bool released[TERMS + 1]; /* the leader of this term has freed its voters */
bool restarted;

#define LEADS(v) (voter[v].role == LEADER)

/* Nobody deposes the leader of the last term, so what it does would only lengthen the search. */
#define RULES(v) (LEADS(v) && voter[v].term < TERMS)

#ifdef ROUNDS
#define LEASES false
#else
#define LEASES true
#endif

#define HOLDS_LEASE(v) (voter[v].lease > 0 && !SUSPENDED(v))

#ifdef ORDER_WITHOUT_PAUSE
#define SUSPENDED(v) false
#else
#define SUSPENDED(v) (voter[v].ordered != NOBODY)
#endif

#ifdef FRESH_WITHIN_A_LEASE
#define CLAIMED_AGE(v) 0
#else
#define CLAIMED_AGE(v) voter[v].age
#endif

#ifdef VOTE_AT_START
#define HAS_WAITED(v) true
#else
#define HAS_WAITED(v) (voter[v].young == 0)
#endif

#ifdef CAMPAIGN_IN_PROMISE
#define MAY_CAMPAIGN(v) (voter[v].young == 0)
#elif defined(CAMPAIGN_AT_START)
#define MAY_CAMPAIGN(v) (voter[v].promise == 0)
#else
#define MAY_CAMPAIGN(v) (voter[v].promise == 0 && voter[v].young == 0)
#endif

#ifdef RELEASE_OF_ANY_TERM
#define RELEASES(c) (released[1] || released[2])
#else
#define RELEASES(c) released[voter[c].term - 1]
#endif

/* A leader that campaigns again has given up its lease. */
#ifdef VOTE_IN_PROMISE
#define IS_FREE(v, c) true
#else
#define IS_FREE(v, c) \
  (voter[v].promise == 0 || leader[voter[v].heard] == c || \
   (RELEASES(c) && voter[v].heard < voter[c].term))
#endif

#ifdef ACK_FROM_LATER_TERM
#define ACCEPTS(v, l) true
#else
#define ACCEPTS(v, l) (voter[v].term <= voter[l].term)
#endif

inline drop_ack() {
  ack.to = NOBODY; ack.age = 0; ack.asked = false; ack.late = false
}

inline drop_ack_to(V) {
  if
  :: ack.to == V -> drop_ack()
  :: else
  fi
}

inline end_promise(V) {
  voter[V].promise = 0; voter[V].heard = 0
}

inline follow(V) {
  voter[V].role = FOLLOWER; voter[V].backed = false;
  voter[V].lease = 0; voter[V].age = TIMEOUT; voter[V].ordered = NOBODY; voter[V].ended = false;
  voter[V].deposed = false; voter[V].deposed_age = 0;
  drop_ack_to(V)
}

inline enter(V, T) {
  if
  :: voter[V].term < T -> voter[V].term = T; voter[V].voted = false; follow(V)
  :: else
  fi
}

inline campaign(V) {
  voter[V].term++; follow(V); voter[V].voted = true; voter[V].role = CANDIDATE
}

/* A request of the leader of a term arrives. The promise is noted before Raft looks at the term. */
inline hear(V, T, asks) {
  if
  :: T > voter[V].heard -> end_promise(V)
#ifdef UNASKED_ENDS_PROMISE
  :: T == voter[V].heard -> end_promise(V)
#elif defined(EARLIER_LEADER_ENDS_PROMISE)
  :: T < voter[V].heard -> end_promise(V)
#endif
  :: else
  fi;
  if
  :: asks && T >= voter[V].heard -> voter[V].heard = T; voter[V].promise = TIMEOUT
  :: else
  fi;
  enter(V, T);
  if
  :: voter[V].term == T -> follow(V)
  :: else
  fi
}

/* With three voters, one answer makes a majority. */
inline acknowledge(L) {
#ifdef ROUND_BEFORE_READ
  assert(!voter[L].deposed);
#endif
  /* No stale default read: the answer confirms the reads that began before its request. */
  assert(!ack.late);
#ifdef LEASE_UNASKED
  ack.asked = true;
#endif
  ack.asked = ack.asked && !voter[L].ended;
  if
#ifdef LEASE_FROM_REPLY
  :: ack.asked -> voter[L].lease = TIMEOUT
#else
  :: ack.asked && TIMEOUT - ack.age > voter[L].lease -> voter[L].lease = TIMEOUT - ack.age
#endif
  :: else
  fi;
#ifdef AGE_FROM_REPLY
  ack.age = 0;
#endif
  voter[L].age = (!LEASES && ack.age < voter[L].age -> ack.age : voter[L].age);
  drop_ack()
}

inline request(L, V, asks) {
  ack.to = L; ack.age = 0; ack.asked = asks; ack.late = !LEASES && voter[L].deposed;
  hear(V, voter[L].term, asks);
#if !defined(ROUNDS) && !defined(LEASE_FROM_REPLY)
  /* A later answer would only give less of the same lease. */
  acknowledge(L)
#endif
}

inline depose(V, T) {
  voter[V].deposed = voter[V].deposed || (LEADS(V) && voter[V].term < T)
}

inline win(C) {
  /* One leader per term. */
  assert(leader[voter[C].term] == NOBODY);
  leader[voter[C].term] = C;
  voter[C].role = LEADER; voter[C].backed = false;
  end_promise(C);
  depose(0, voter[C].term); depose(1, voter[C].term); depose(2, voter[C].term);
  /* The vote that elects it may be older than a later election. */
  voter[C].deposed = voter[C].term < TERMS && leader[TERMS] != NOBODY
}

inline tick(V) {
  DOWN(voter[V].promise); DOWN(voter[V].young); DOWN(voter[V].lease); UP(voter[V].age);
  voter[V].heard = (voter[V].promise > 0 -> voter[V].heard : 0);
  if
  :: !LEASES && voter[V].deposed -> UP(voter[V].deposed_age)
  :: else
  fi
}

#define OTHER(v, n) ((v + n) % VOTERS)

/* What a voter does to one of the two others. */
#define STEPS_WITH(v) \
  :: d_step { LEASES && RULES(me) && ACCEPTS(v, me) -> request(me, v, true) } \
  :: d_step { RULES(me) && ACCEPTS(v, me) -> request(me, v, false) } \
  :: d_step { \
       voter[me].role == CANDIDATE && HAS_WAITED(v) && IS_FREE(v, me) && \
       (voter[v].term < voter[me].term || (voter[v].term == voter[me].term && !voter[v].voted)) -> \
       enter(v, voter[me].term); voter[v].voted = true; voter[me].backed = true } \
  /* Any message may bring a later term. */ \
  :: d_step { voter[v].term < voter[me].term -> enter(v, voter[me].term); ON_LATER_TERM(v) } \
  /* A transfer. Its target campaigns in spite of its promise. */ \
  :: d_step { LEASES && RULES(me) && voter[me].ordered == NOBODY -> voter[me].ordered = v } \
  :: d_step { voter[me].ordered == v && voter[v].term == voter[me].term -> campaign(v) }

#ifdef LATER_TERM_ENDS_PROMISE
#define ON_LATER_TERM(v) end_promise(v)
#else
#define ON_LATER_TERM(v) skip
#endif

#define OLD_REQUESTS(t) \
  :: d_step { LEASES && leader[t] != NOBODY && leader[t] != me -> hear(me, t, true) } \
  :: d_step { leader[t] != NOBODY && leader[t] != me -> hear(me, t, false) }

proctype Node(byte me) {
  do
  STEPS_WITH(OTHER(me, 1))
  STEPS_WITH(OTHER(me, 2))
  OLD_REQUESTS(1)
  OLD_REQUESTS(2)
  :: d_step { !LEADS(me) && voter[me].term < TERMS && MAY_CAMPAIGN(me) -> campaign(me) }
  :: d_step { voter[me].backed -> win(me) }
  :: d_step { ack.to == me -> acknowledge(me) }

  /* No stale lease read, and no stale read beyond its bound. */
  :: d_step { HOLDS_LEASE(me) -> assert(!voter[me].deposed) }
  :: d_step { voter[me].age < TIMEOUT -> assert(voter[me].deposed_age <= CLAIMED_AGE(me)) }

  /* A transfer has failed. The suspension outlasts its order by more than a lease. */
  :: d_step { voter[me].ordered != NOBODY -> voter[me].ordered = NOBODY; voter[me].lease = 0; drop_ack_to(me) }

  /* A leader releases its voters, in a transfer or because its disk stalls. */
  :: d_step {
       LEASES && RULES(me) ->
#ifndef RELEASE_BEFORE_END
       voter[me].ended = true; voter[me].lease = 0;
#endif
       released[voter[me].term] = true
     }

#ifdef CLOSE_ENDS_PROMISE
  :: d_step { end_promise(me) }
#endif

  :: d_step {
       !restarted -> restarted = true;
#ifdef VOTE_FORGOTTEN
       voter[me].voted = false;
#endif
       follow(me); end_promise(me); voter[me].young = (LEASES -> TIMEOUT : 0)
     }
  od
}

init {
  atomic {
    voter[0].term = 1; voter[1].term = 1; voter[2].term = 1;
    voter[0].voted = true; voter[1].voted = true; voter[2].voted = true;
    voter[0].role = LEADER; leader[1] = 0;
    run Node(0); run Node(1); run Node(2)
  }
  do
  :: d_step {
       tick(0); tick(1); tick(2);
       if
       :: ack.to != NOBODY -> UP(ack.age)
       :: else
       fi
     }
  od
}

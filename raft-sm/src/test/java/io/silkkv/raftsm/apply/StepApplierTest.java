package io.silkkv.raftsm.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.silkkv.engine.api.Slice;
import io.silkkv.engine.api.VersionedValue;
import io.silkkv.engine.api.WriteBatch;
import io.silkkv.raftsm.command.Command;
import io.silkkv.raftsm.command.CommandResult;
import io.silkkv.raftsm.command.CommandResult.Applied;
import io.silkkv.raftsm.command.CommandResult.ConditionFailed;
import io.silkkv.raftsm.command.CommandResult.Counted;
import io.silkkv.raftsm.command.CommandResult.Ended;
import io.silkkv.raftsm.command.CommandResult.Locked;
import io.silkkv.raftsm.command.CommandResult.Moved;
import io.silkkv.raftsm.command.CommandResult.Prepared;
import io.silkkv.raftsm.command.CommandResult.Refused;
import io.silkkv.raftsm.command.CommandResult.Repeated;
import io.silkkv.raftsm.command.CommandResult.TooManyIntents;
import io.silkkv.raftsm.command.Condition;
import io.silkkv.raftsm.command.Entries;
import io.silkkv.raftsm.command.Ingest;
import io.silkkv.raftsm.command.LogEntry;
import io.silkkv.raftsm.command.PartSpan;
import io.silkkv.raftsm.command.SessionClose;
import io.silkkv.raftsm.command.SessionStamp;
import io.silkkv.raftsm.command.ShardEntry;
import io.silkkv.raftsm.command.Split;
import io.silkkv.raftsm.command.TimeStamp;
import io.silkkv.raftsm.command.TransactionAttempt;
import io.silkkv.raftsm.command.TransactionStep;
import io.silkkv.raftsm.command.TransactionStep.Abort;
import io.silkkv.raftsm.command.TransactionStep.Commit;
import io.silkkv.raftsm.command.TransactionStep.Forget;
import io.silkkv.raftsm.command.TransactionStep.Inquire;
import io.silkkv.raftsm.command.TransactionStep.Prepare;
import io.silkkv.raftsm.command.Update;
import io.silkkv.raftsm.shard.TestTable;
import io.silkkv.raftsm.transaction.Access;
import io.silkkv.raftsm.transaction.Intent;
import io.silkkv.raftsm.transaction.Locks;
import io.silkkv.router.Arithmetic;
import io.silkkv.router.Arithmetic.Operator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StepApplierTest {
  private static final CommandResult YES = new Prepared(Map.of());
  private static final CommandResult LOCKED = new Locked();
  private static final TransactionAttempt FIRST = new TransactionAttempt(1, 10, 0);
  private static final TransactionAttempt SECOND = new TransactionAttempt(1, 11, 0);
  private static final SessionStamp CALL = new SessionStamp(new UUID(1, 1), 1, 1);
  private static final List<PartSpan> SPANS =
      List.of(new PartSpan(key("b"), key("f")), new PartSpan(key("p"), key("t")));

  private final Shard shard = new Shard(new byte[0]);

  @Test
  void preparedWritesAppearAtTheCommitAndOnlyOnce() {
    assertThat(shard.apply(prepare(FIRST, 0, put("b", "1"), put("f", "2")))).isEqualTo(YES);
    assertThat(shard.keys()).isEmpty();

    shard.apply(commit(FIRST, "b"));
    assertThat(shard.keys()).containsExactly("b", "f");
    shard.apply(Command.of(new WriteBatch().delete(key("b"))));
    shard.apply(commit(FIRST, "b"));

    assertThat(shard.keys()).containsExactly("f");
    assertThat(shard.apply(inquire(FIRST, 0))).as("the commit marker").isEqualTo(YES);
    shard.apply(step(new Forget(List.of(FIRST), key("b"))));
    assertThat(shard.state.intents().isEmpty()).isTrue();
  }

  @Test
  void changesThatCommuteShareALockAgainstAllOthers() {
    assertThat(shard.apply(budgeted(FIRST, adding(1, 100)))).isEqualTo(YES);
    assertThat(shard.apply(budgeted(SECOND, adding(10, 100)))).isEqualTo(YES);
    assertThat(shard.apply(write(adding(20, 100)))).isInstanceOf(Applied.class);

    assertThat(shard.blocksReader("b")).isTrue();
    assertThat(
            shard.applyAll(
                write(put("b", "0")),
                write(Update.increment(key("b"), 1, 0)),
                write(blind(Operator.MAX, 1, Long.MAX_VALUE, 0)),
                write(adding(1, 100), adding(1, 100)),
                check(absent("b")),
                prepare(
                    attempt(12),
                    0,
                    null,
                    List.of(new Condition.Present(key("b"))),
                    adding(1, 100))))
        .containsOnly(LOCKED);

    shard.applyAll(commit(SECOND, "b"), commit(FIRST, "b"), commit(FIRST, "b"));
    assertThat(shard.number("b")).isEqualTo(31);
    assertThat(shard.blocksReader("b")).isFalse();
  }

  @Test
  void aReaderLearnsThatItsKeyWasWrittenWhileAnEarlierChangeWasPending() {
    long mark = shard.locks().overtakes().mark();
    shard.applyAll(budgeted(FIRST, adding(1, 100)), budgeted(SECOND, adding(1, 100)));
    shard.apply(commit(SECOND, "b"));
    long later = shard.locks().overtakes().mark();
    shard.apply(commit(FIRST, "b"));

    assertThat(shard.locks().overtakes().since(mark, () -> Access.reading(key("a"), key("c"))))
        .isTrue();
    assertThat(shard.locks().overtakes().since(mark, () -> Access.reading(List.of(key("c")))))
        .isFalse();
    assertThat(shard.locks().overtakes().since(later, () -> Access.reading(List.of(key("b")))))
        .isFalse();
  }

  @Test
  void aBoundDecidesOnlyWhatNoEndOfThePendingChangesCanAlter() {
    shard.apply(write(put("b", "8")));
    assertThat(shard.apply(budgeted(FIRST, adding(1, 10)))).isEqualTo(YES);
    assertThat(shard.apply(budgeted(SECOND, adding(-3, 10)))).isEqualTo(YES);

    assertThat(shard.apply(budgeted(attempt(12), adding(2, 10))))
        .as("it may fit")
        .isEqualTo(LOCKED);
    assertThat(shard.apply(write(adding(2, Long.MAX_VALUE))))
        .as("it may take their room")
        .isEqualTo(LOCKED);
    assertThat(shard.apply(budgeted(attempt(13), adding(6, 10))))
        .isEqualTo(new CommandResult.Rejected(0, CommandResult.Fault.BOUND));
    assertThat(shard.apply(budgeted(attempt(14), adding(1, 10)))).isEqualTo(YES);
  }

  @Test
  void aSecondCopyOfACallWaitsForTheFirstThoughTheyWouldCommute() {
    Update change = adding(1, 100);
    assertThat(shard.apply(prepare(FIRST, 0, CALL, List.of(), change))).isEqualTo(YES);

    assertThat(
            shard.applyAll(
                prepare(SECOND, 0, CALL, List.of(), change),
                Command.updating(CALL, List.of(), List.of(change))))
        .containsOnly(LOCKED);
  }

  @Test
  void pendingChangesCannotOverflowTogether() {
    assertThat(shard.apply(budgeted(FIRST, adding(Long.MAX_VALUE, Long.MAX_VALUE)))).isEqualTo(YES);

    assertThat(shard.apply(budgeted(SECOND, adding(1, Long.MAX_VALUE)))).isEqualTo(LOCKED);
  }

  @Test
  void theChangeThatGivesAKeyItsTtlCommutesWithNone() {
    Update timed = blind(Operator.ADD, 1, 100, 50);
    assertThat(shard.apply(budgeted(FIRST, timed))).isEqualTo(YES);
    assertThat(shard.apply(budgeted(SECOND, adding(1, 100)))).isEqualTo(LOCKED);
    shard.apply(commit(FIRST, "b"));

    assertThat(shard.applyAll(budgeted(SECOND, timed), budgeted(attempt(12), timed)))
        .containsOnly(YES);
    shard.applyAll(commit(attempt(12), "b"), commit(SECOND, "b"));
    assertThat(shard.number("b")).isEqualTo(3);
    assertThat(shard.ttls).containsEntry(key("b"), 50L);
  }

  @Test
  void pendingChangesOutliveARestartASplitAndAMerge() {
    shard.applyAll(budgeted(FIRST, adding(4, 10)), budgeted(SECOND, adding(5, 10)));

    Shard right = shard.split("d");
    Shard merged = shard.mergedWith(right);
    assertThat(merged.apply(budgeted(attempt(12), adding(2, 10)))).isEqualTo(LOCKED);
    merged.applyAll(commit(FIRST, "b"), commit(SECOND, "b"));
    assertThat(merged.number("b")).isEqualTo(9);
  }

  @Test
  void writersWaitForAllLocksAndReadersForExclusiveOnes() {
    shard.apply(prepare(FIRST, 0, null, List.of(absent("c")), put("b", "1")));

    assertThat(
            shard.applyAll(
                write(put("b", "2")),
                write(put("c", "2")),
                check(absent("b")),
                check(absent("c")),
                Command.of(new WriteBatch().deleteRange(key("c"), key("d"))),
                Command.of(new WriteBatch().deleteRange(key("a"), key("b"))),
                prepare(SECOND, 0, put("c", "3")),
                prepare(SECOND, 0, null, List.of(absent("c")))))
        .extracting(Object::getClass)
        .containsExactly(
            Locked.class,
            Locked.class,
            Locked.class,
            Applied.class,
            Locked.class,
            Applied.class,
            Locked.class,
            Prepared.class);
    assertThat(shard.blocksReader("b")).isTrue();
    assertThat(shard.blocksReader("c")).isFalse();
    assertThat(shard.locks().inTheWayOf(Access.reading(key("a"), key("z")))).hasSize(1);
    assertThat(shard.locks().inTheWayOf(Access.writing(key("c")))).hasSize(2);
  }

  @Test
  void aLockEndsForTheSameEntryAtOnceButForReadersOnlyWithTheData() {
    shard.apply(prepare(FIRST, 0, put("b", "1")));
    List<String> seen = new ArrayList<>();
    shard
        .locks()
        .inTheWayOf(Access.writing(key("b")))
        .get(0)
        .whenOpen(() -> seen.addAll(shard.keys()));

    assertThat(
            shard.applyAll(
                commit(FIRST, "b"),
                prepare(SECOND, 0, null, List.of(new Condition.Present(key("b"))), put("b", "2"))))
        .endsWith(YES);

    assertThat(seen).containsExactly("b");
    assertThat(shard.blocksReader("b")).isTrue();
  }

  @Test
  void aPartThatWasAskedTooEarlyNeverVotesYesThroughRestartsAndMerges() {
    assertThat(shard.apply(inquire(FIRST, 0))).isEqualTo(new Refused(10));

    Shard later = new Shard(new byte[0]).mergedWith(new Shard(shard.state.encode()));

    assertThat(later.apply(prepare(FIRST, 0, put("b", "1")))).isEqualTo(new Refused(10));
    assertThat(later.apply(prepare(SECOND, 0, put("b", "1")))).isEqualTo(YES);
    assertThat(later.apply(prepare(new TransactionAttempt(2, 1, 0), 0, put("c", "1"))))
        .isEqualTo(YES);
  }

  @Test
  void floorsOfManyCoordinatorsAreBoundedAndNoneSinks() {
    for (int node = 1; node <= 1000; node++) {
      shard.apply(inquire(new TransactionAttempt(node, node, 0), 0));
    }

    assertThat(shard.state.encode().length).isLessThan(3000);
    assertThat(
            new Shard(shard.state.encode())
                .apply(prepare(new TransactionAttempt(1, 1, 0), 0, put("b", "1"))))
        .isInstanceOf(Refused.class);
  }

  @Test
  void theHomePartRemembersTheCountersOfAllParts() {
    Command add = Command.updating(CALL, List.of(), List.of(Update.increment(key("b"), 5, 0)));
    assertThat(
            shard.apply(add.as(new Prepare(FIRST, SPANS, 0, 0b10, List.of(), Prepare.Mode.CAPPED))))
        .isEqualTo(new Prepared(Map.of(1, 5L)));
    assertThat(shard.apply(add)).as("a retry as a plain write").isEqualTo(LOCKED);

    shard.apply(step(new Commit(FIRST, key("b"), List.of(7L, 5L))));

    CommandResult outcome = new Counted(0, List.of(7L, 5L));
    assertThat(shard.apply(add)).isEqualTo(outcome);
    assertThat(
            shard.apply(
                add.as(new Prepare(SECOND, SPANS, 0, 0b10, List.of(), Prepare.Mode.CAPPED))))
        .isEqualTo(new Repeated(outcome));
  }

  @Test
  void aFailureIsRecordedOnlyWhenNoOtherAttemptOfTheCallCanCommit() {
    CommandResult failure = new ConditionFailed(3, 0);
    Command record =
        Command.updating(CALL, List.of(), List.of()).as(new Abort(SECOND, key("b"), failure));
    // A touch of an absent key writes nothing, and still keeps the attempts apart.
    shard.apply(prepare(FIRST, 0, CALL, List.of(), new Update.Touch(key("b"), 5)));
    Shard committing = new Shard(shard.state.encode());

    assertThat(shard.apply(record)).isEqualTo(LOCKED);
    assertThat(shard.applyAll(step(new Abort(FIRST, key("b"), null)), record)).endsWith(failure);
    assertThat(
            shard.apply(
                prepare(new TransactionAttempt(2, 1, 0), 0, CALL, List.of(), put("b", "1"))))
        .isEqualTo(new Repeated(failure));
    assertThat(committing.applyAll(commit(FIRST, "b"), record)).endsWith(new Applied(0));
  }

  @Test
  void aCommitOutlivesItsSession() {
    shard.apply(prepare(FIRST, 0, CALL, List.of(), put("b", "1")));
    shard.applyAll(Command.closing(new SessionClose(CALL.clientId(), true)), commit(FIRST, "b"));

    assertThat(shard.keys()).containsExactly("b");
  }

  @Test
  void bothHalvesOfASplitKeepTheirKeysOfAPart() {
    shard.applyAll(
        prepare(FIRST, 0, put("b", "1"), put("f", "2")), prepare(SECOND, 1, put("p", "3")));
    AtomicBoolean woken = new AtomicBoolean();
    shard.locks().inTheWayOf(Access.writing(key("b"))).get(0).whenOpen(() -> woken.set(true));

    Shard right = shard.split("d");

    assertThat(woken).isFalse();
    assertThat(shard.state.intents().all()).extracting(Intent::attempt).containsExactly(FIRST);
    assertThat(right.blocksReader("f")).isTrue();
    assertThat(right.blocksReader("b")).isFalse();
    assertThat(
            shard.applyAll(
                inquire(SECOND, 1),
                commit(FIRST, "d"),
                prepare(new TransactionAttempt(2, 1, 0), 0, put("c", "4"))))
        .containsOnly(new Moved());
    shard.apply(commit(FIRST, "b"));
    right.apply(commit(FIRST, "d"));
    assertThat(shard.keys()).containsExactly("b");
    assertThat(right.keys()).containsExactly("f");
  }

  @Test
  void aMergeOfACommitMarkerAndAVoteStillOwesTheRest() {
    shard.apply(prepare(FIRST, 0, put("b", "1"), put("f", "2")));
    Shard right = shard.split("d");
    right.apply(prepare(FIRST, 1, put("p", "3")));
    shard.apply(commit(FIRST, "b"));

    Shard merged = shard.mergedWith(right);

    assertThat(
            merged.applyAll(
                step(new Forget(List.of(FIRST), key("b"))), inquire(FIRST, 0), inquire(FIRST, 1)))
        .endsWith(YES, YES);
    merged.apply(commit(FIRST, "b"));
    assertThat(merged.keys()).containsExactly("f", "p");
  }

  @Test
  void anAbortCountsOnlyTheReadsThatStayedLocked() {
    shard.apply(
        step(
            new Prepare(
                FIRST, SPANS, 0, 0, List.of(key("b"), key("e"), key("f")), Prepare.Mode.CAPPED)));
    Shard right = shard.split("d");
    shard.apply(commit(FIRST, "b"));

    assertThat(shard.mergedWith(right).apply(step(new Abort(FIRST, key("b"), null))))
        .isEqualTo(new Ended(2));
  }

  @Test
  void aTtlCountsFromThePrepareAndIsShiftedByAMerge() {
    shard.apply(
        prepare(FIRST, 0, new Update.PutFor(key("b"), key("1"), 50)).at(new TimeStamp(1, 0, 100)));
    Shard ahead = new Shard(new byte[0]);
    ahead.apply(write().at(new TimeStamp(2, 0, 1000)));

    Shard merged = shard.mergedWith(ahead);
    merged.apply(commit(FIRST, "b"));

    assertThat(merged.ttls).containsExactly(Map.entry(key("b"), 1050L));
  }

  @Test
  void aPreparedReplacementKeepsTheTtlAndHidesItsEnd() {
    shard.apply(write(new Update.PutFor(key("b"), key("1"), 50)).at(new TimeStamp(1, 0, 100)));
    shard.apply(prepare(FIRST, 0, new Update.Replace(key("b"), key("2"))));
    shard.ttls.clear();

    assertThat(shard.apply(write(new Update.Expire(key("b"))).at(new TimeStamp(1, 0, 151))))
        .isEqualTo(LOCKED);
    shard.apply(commit(FIRST, "b"));

    assertThat(shard.ttls).containsExactly(Map.entry(key("b"), 150L));
  }

  @Test
  void nobodySeesAKeyExpireThatAnUnfinishedTransactionHasRead() {
    shard.apply(write(new Update.PutFor(key("c"), key("owner"), 50)).at(new TimeStamp(1, 0, 100)));
    shard.apply(prepare(FIRST, 0, null, List.of(new Condition.Present(key("c")))));
    shard.apply(write().at(new TimeStamp(1, 0, 150)));
    assertThat(shard.blocksReader("c")).isFalse();
    long before = shard.locks().lapsedAt();

    assertThat(
            shard.applyAll(
                check(absent("c")).at(new TimeStamp(1, 0, 151)),
                write(new Update.Expire(key("c")))))
        .containsOnly(LOCKED);

    assertThat(shard.locks().lapsedAt()).isNotEqualTo(before);
    assertThat(shard.blocksReader("c")).isTrue();
    assertThat(new Shard(shard.state.encode()).blocksReader("c")).isTrue();
  }

  @Test
  void anIngestWaitsForLocksInItsRange() throws IOException {
    shard.apply(prepare(FIRST, 0, null, List.of(absent("c"))));
    var applier = new IngestApplier(shard.engine, shard.state);

    for (String last : List.of("c", "b")) {
      var entry =
          new LogEntry.Ingestion(
              0, 0, 7, TestTable.of(last.charAt(0), "v", "a", last).ingest(), true);
      assertThat(applier.needsTable(entry)).isEqualTo(last.equals("b"));
    }
    var clearing =
        new Ingest(new UUID(3, 3), null, new WriteBatch.DeleteRange(key("a"), key("d")), 0);
    assertThat(
            applier.apply(new LogEntry.Ingestion(0, 0, 7, clearing, true), null, 1, ++shard.index))
        .isEqualTo(LOCKED);
  }

  @Test
  void aShardHoldsABoundedAmountOfVotes() {
    String large = "x".repeat(1 << 20);
    for (int i = 0; i < 4; i++) {
      assertThat(shard.apply(prepare(new TransactionAttempt(2, 1 + i, 0), 0, put("c" + i, large))))
          .isEqualTo(YES);
    }

    assertThat(shard.apply(prepare(FIRST, 0, put("b", "1")))).isEqualTo(new TooManyIntents());
    assertThat(
            shard.applyAll(
                commit(new TransactionAttempt(2, 1, 0), "b"), prepare(FIRST, 0, put("b", "1"))))
        .endsWith(YES);
  }

  @Test
  void strandedVotesDoNotCrowdOutAPrepareThatTheLeaderHasAdmitted() {
    shard.apply(prepare(FIRST, 0, put("b", "x".repeat(9 << 20))));

    assertThat(shard.apply(budgeted(SECOND, put("c", "1")))).isEqualTo(YES);
  }

  @Test
  void decidingVotesShareAnEntryAndTakeNoLock() {
    assertThat(
            shard.applyAll(
                deciding(FIRST, CALL, 5),
                deciding(SECOND, null, 2),
                deciding(new TransactionAttempt(2, 1, 0), null, Long.MAX_VALUE),
                deciding(new TransactionAttempt(2, 2, 0), CALL, 5)))
        .containsExactly(
            new Prepared(Map.of(0, 5L)),
            new Prepared(Map.of(0, 7L)),
            new CommandResult.Rejected(0, CommandResult.Fault.OVERFLOW),
            new Repeated(new Counted(0, List.of(5L))));
    assertThat(shard.locks().isEmpty()).isTrue();

    shard.apply(commit(FIRST, "b"));
    assertThat(shard.engine.get(key("b")).value()).isEqualTo(key("7"));
    assertThat(new Shard(shard.state.encode()).apply(inquire(FIRST, 0)))
        .as("the commit marker")
        .isEqualTo(new Prepared(Map.of(0, 5L)));
  }

  @Test
  void aDecidingVoteRespectsFloorsAndLocks() {
    shard.apply(inquire(FIRST, 0));
    assertThat(shard.apply(deciding(FIRST, null, 1))).isEqualTo(new Refused(10));
    shard.apply(prepare(new TransactionAttempt(2, 1, 0), 0, null, List.of(absent("b"))));
    assertThat(shard.apply(deciding(SECOND, null, 1))).isEqualTo(LOCKED);
    assertThat(shard.keys()).isEmpty();
  }

  @Test
  void aDecidingVoteAlsoCommitsThePartThatAMergeHasBrought() {
    shard.applyAll(prepare(FIRST, 1, put("p", "1")), deciding(FIRST, null, 1));

    assertThat(shard.keys()).containsExactly("b", "p");
    assertThat(shard.locks().isEmpty()).isTrue();
  }

  @Test
  void aPreparedTouchHoldsNoValueAndOutlastsTheOldTtlASplitAndAMerge() {
    Slice large = key("x".repeat(300));
    shard.apply(write(new Update.PutFor(key("b"), large, 50)).at(new TimeStamp(1, 0, 100)));
    shard.apply(budgeted(FIRST, new Update.Touch(key("b"), 900)));
    shard.apply(write().at(new TimeStamp(1, 0, 200)));
    assertThat(HexFormat.of().formatHex(shard.state.encode()))
        .startsWith("08")
        .contains("01" + "03" + "0162" + "ac02" + "e807")
        .doesNotContain("7878");

    Shard right = shard.split("d");
    right.apply(write().at(new TimeStamp(1, 0, 207)));
    Intent merged = shard.mergedWith(right).state.intents().get(FIRST);
    assertThat(merged.mutations(shard.engine::stored))
        .containsExactly(new WriteBatch.Put(key("b"), large, 1007));
    shard.apply(commit(FIRST, "b"));
    assertThat(shard.applier.written().mutations())
        .containsExactly(new WriteBatch.Put(key("b"), large, 1000));
  }

  @Test
  void aPreparedTouchSeesTheWritesBeforeIt() {
    Update touch = new Update.Touch(key("b"), 9);
    Update old = put("b", "x".repeat(300));
    Update[] updates = {
      touch,
      put("b", "y".repeat(300)),
      touch,
      old,
      new Update.Plain(new WriteBatch.Delete(key("b"))),
      touch,
      old,
      touch
    };
    Shard direct = new Shard(new byte[0]);
    direct.applyAll(write(old), write(updates));

    shard.applyAll(write(old), budgeted(FIRST, updates), commit(FIRST, "b"));

    assertThat(shard.applier.written().mutations()).isEqualTo(direct.applier.written().mutations());
  }

  @Test
  void theCommitsOfOneEntryTouchABoundedAmount() {
    List<CommandResult> votes = new ArrayList<>();
    for (int i = 1; i <= 5; i++) {
      shard.apply(write(put("c" + i, "x".repeat(2 << 20))));
      votes.add(
          shard.apply(
              budgeted(new TransactionAttempt(2, i, 0), new Update.Touch(key("c" + i), 9))));
    }
    assertThat(votes).containsExactly(YES, YES, YES, YES, new TooManyIntents());
  }

  @Test
  void aRecoveryKeepsTheVotesForItsRange() {
    shard.applyAll(
        prepare(FIRST, 0, put("b", "1"), put("f", "2")), prepare(SECOND, 1, put("p", "3")));

    Shard cut = new Shard(shard.state.recovered(key("c"), key("m"), Map.of()).encode());
    cut.applyAll(commit(FIRST, "c"), commit(SECOND, "c"));

    assertThat(cut.keys()).containsExactly("f");
  }

  @Test
  void theFormatOfAStateWithIntentsDoesNotChange() {
    Command all =
        Command.updating(
            CALL,
            List.of(absent("c")),
            List.of(
                Update.increment(key("b"), 5, 9),
                new Update.Plain(new WriteBatch.Delete(key("f")))));
    shard.applyAll(
        all.as(new Prepare(FIRST, SPANS, 0, 1, List.of(), Prepare.Mode.CAPPED)),
        inquire(SECOND, 0));
    String client = "00000000000000010000000000000001";
    String hex =
        "06"
            + "0000"
            + "00000000000000000000"
            + "00" // no end, not shared, no clock, not watched
            + "01"
            + "0000000000000001"
            + "0a"
            + "0000000000000000" // one intent: its attempt
            + "02"
            + "01620166"
            + "01700174" // spans
            + "0000000000000001"
            + "02"
            + client
            + "0101" // parts, flags, session
            + "02"
            + "0163"
            + "0162" // reads
            + "02"
            + "010162013509"
            + "020166" // writes
            + "01"
            + "000000000000000005"
            + "00" // counters; nothing that was read expires
            + "00"
            + "01"
            + "00000000000000010b" // floors
            + "01000100"
            + "01"
            + client
            + "000100"; // sessions

    assertThat(HexFormat.of().formatHex(shard.state.encode())).isEqualTo(hex);
    assertThat(new Shard(HexFormat.of().parseHex(hex)).state.intents().all())
        .containsExactlyElementsOf(shard.state.intents().all());
  }

  private static Slice key(String text) {
    return Slice.utf8(text);
  }

  private static Update put(String key, String value) {
    return new Update.Plain(new WriteBatch.Put(key(key), key(value)));
  }

  private static Condition absent(String key) {
    return new Condition.Absent(key(key));
  }

  private static Command write(Update... updates) {
    return Command.updating(null, List.of(), List.of(updates));
  }

  private static Update blind(Operator operator, long operand, long most, long ttlMillis) {
    return new Update.Calculate(
        key("b"), new Arithmetic(operator, operand, Long.MIN_VALUE, most), ttlMillis, false);
  }

  private static Update adding(long delta, long most) {
    return blind(Operator.ADD, delta, most, 0);
  }

  private static TransactionAttempt attempt(int number) {
    return new TransactionAttempt(1, number, 0);
  }

  private static Command check(Condition condition) {
    return Command.updating(null, List.of(condition), List.of());
  }

  private static Command step(TransactionStep step) {
    return write().as(step);
  }

  private static Command prepare(TransactionAttempt attempt, int part, Update... updates) {
    return prepare(attempt, part, null, List.of(), updates);
  }

  private static Command prepare(
      TransactionAttempt attempt,
      int part,
      @Nullable SessionStamp session,
      List<Condition> conditions,
      Update... updates) {
    return Command.updating(session, conditions, List.of(updates))
        .as(new Prepare(attempt, SPANS, part, 0, List.of(), Prepare.Mode.CAPPED));
  }

  private static Command budgeted(TransactionAttempt attempt, Update... updates) {
    return write(updates).as(new Prepare(attempt, SPANS, 0, 0, List.of(), Prepare.Mode.BUDGETED));
  }

  private static Command deciding(
      TransactionAttempt attempt, @Nullable SessionStamp session, long delta) {
    return Command.updating(session, List.of(), List.of(Update.increment(key("b"), delta, 0)))
        .as(new Prepare(attempt, SPANS, 0, 1, List.of(), Prepare.Mode.DECIDING));
  }

  private static Command inquire(TransactionAttempt attempt, int part) {
    return step(new Inquire(attempt, part, SPANS.get(part).first()));
  }

  private static Command commit(TransactionAttempt attempt, String key) {
    return step(new Commit(attempt, key(key), List.of()));
  }

  /** A state, and an engine that begins empty. */
  private static final class Shard {
    final Map<Slice, Long> ttls = new HashMap<>();
    final FakeEngine engine =
        new FakeEngine(new FakeEngine.Disk(), null) {
          @Override
          public @Nullable VersionedValue stored(Slice key) {
            VersionedValue found = get(key);
            return found == null
                ? null
                : new VersionedValue(found.value(), found.version(), ttls.getOrDefault(key, 0L));
          }
        };
    final ShardState state;
    final CommandApplier applier;
    long index;

    Shard(byte[] stored) {
      state = ShardState.decode(stored, SessionOptions.DEFAULT);
      applier = new CommandApplier(engine, state, ApplyMemory.ofThisProcess().intents().newShard());
    }

    @CanIgnoreReturnValue
    CommandResult apply(Command command) {
      return applyAll(command).get(0);
    }

    /** In one entry, by way of its bytes. */
    @CanIgnoreReturnValue
    List<CommandResult> applyAll(Command... commands) {
      List<CommandResult> results =
          applier.apply(Entries.decode(Entries.encode(0, 0, List.of(commands))), 1, ++index);
      for (WriteBatch.Mutation mutation : applier.written().mutations()) {
        if (mutation instanceof WriteBatch.Put put) {
          ttls.put(put.key(), put.expiresAt());
        }
      }
      return results;
    }

    Shard split(String at) {
      Shard child = new Shard(state.encode());
      var _ = applier.apply(new ShardEntry(0, 0, new Split(9, key(at), key("z"))), 1, ++index);
      assertThat(child.applier.apply(ShardEntry.trim(0, 0, key(at)), 1, ++child.index))
          .singleElement()
          .isInstanceOf(Applied.class);
      return child;
    }

    Shard mergedWith(Shard right) {
      return new Shard(ShardState.merged(state, right.state).encode());
    }

    Locks locks() {
      return state.intents().locks();
    }

    boolean blocksReader(String key) {
      return !locks().inTheWayOf(Access.reading(List.of(key(key)))).isEmpty();
    }

    long number(String key) {
      return Long.parseLong(engine.get(key(key)).value().toUtf8());
    }

    List<String> keys() {
      return engine.data().keySet().stream().map(Slice::toUtf8).toList();
    }
  }
}

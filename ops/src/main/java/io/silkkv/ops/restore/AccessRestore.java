package io.silkkv.ops.restore;

import io.silkkv.ops.access.AccessClient;
import io.silkkv.ops.base.ExitCode;
import io.silkkv.ops.base.OpsException;
import io.silkkv.v1.AccessRules;
import io.silkkv.v1.ChangeRulesRequest;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Makes sure that a cluster protects restored keys as their own cluster did, before it gets the
 * first. Fails with {@link OpsException}.
 *
 * @param mayOpen whether the user accepts a cluster without access control
 */
public record AccessRestore(
    AccessClient access, RestorableRules lasting, boolean mayOpen, Consumer<String> notes) {
  /** The user that every cluster is founded with. */
  private static final String FOUNDER = "root";

  /** Whether the cluster has more than it was founded with. */
  public boolean hasOwnRules() {
    AccessRules own = access.rules();
    return own.getRolesCount() > 0
        || own.getTokensCount() > 0
        || !List.of(FOUNDER).containsAll(own.getUsersMap().keySet());
  }

  /** Leaves the cluster's rules as they are. Turning them on could lock its clients out. */
  public void keepRules() {
    if (wouldOpen()) {
      throw refusal("give it TLS and its users, and run 'silkkv auth enable'");
    }
    if (lasting.rules().getUsersCount() > 0) {
      notes.accept("the backup's users and roles are not restored: those of this cluster stay");
    }
  }

  /** Merges the rules into the cluster's, and turns them on if they were. May be repeated. */
  public void restoreRules() {
    AccessRules rules = lasting.rules();
    // First, so that a refusal changes nothing.
    if (rules.getRemovedNamesCount() > 0) {
      access.checkKnowsRemovedNames("restore this backup's users");
    }
    if (wouldOpen()) {
      enable();
    }
    if (rules.getUsersCount() == 0) {
      return;
    }
    access.change(ChangeRulesRequest.newBuilder().setMerge(rules));
    notes.accept(
        String.format(
            Locale.ROOT,
            "restored users (%d), roles (%d) and tokens (%d)%s",
            rules.getUsersCount(),
            rules.getRolesCount(),
            rules.getTokensCount(),
            lasting.isNarrowed() ? ", without the access that was revoked later" : ""));
    if (!rules.containsUsers(FOUNDER) && access.rules().containsUsers(FOUNDER)) {
      removeFounder();
    }
  }

  private boolean wouldOpen() {
    if (mayOpen || !lasting.needsCredentials()) {
      return false;
    }
    AccessRules own = access.rules();
    return lasting.rules().getEnabled() ? !own.getEnabled() : !RestorableRules.isClosed(own);
  }

  private void enable() {
    try {
      access.change(ChangeRulesRequest.newBuilder().setSetEnabled(true));
      notes.accept("access control is on");
    } catch (OpsException e) {
      throw e.exitCode() == ExitCode.BAD_INPUT ? refusal(String.valueOf(e.getMessage())) : e;
    }
  }

  /** The cluster refuses if that is the user who restores. */
  private void removeFounder() {
    try {
      access.change(ChangeRulesRequest.newBuilder().setRemoveUser(FOUNDER));
    } catch (OpsException e) {
      if (e.exitCode() != ExitCode.BAD_INPUT) {
        throw e;
      }
      notes.accept(
          "user root stays, though the backup's cluster had removed it; remove it as another admin");
    }
  }

  private static OpsException refusal(String remedy) {
    return new OpsException(
        ExitCode.BAD_INPUT,
        "access control protected these keys, but is off in this cluster, so nothing was restored: "
            + remedy
            + ". To let everyone read them, add --without-access-control");
  }
}

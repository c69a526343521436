package io.spillway.identity.grant;

import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;

/**
 * Moves the policies that name a user to its new ARN. The user and the policies cannot change atomically, so meanwhile
 * each Deny names both ARNs, and each Allow names a placeholder that matches nobody. An interruption therefore widens no
 * access, and any later {@code UpdateUser} of that user restores its grants.
 */
public record UserRename(NamedGrants grants, AccountEntities account, Entity user, Entity renamed) {
    /** Stores the renamed user. */
    public interface Commit {
        /** Returns false if the snapshot of the account is out of date. */
        boolean apply() throws IamException;
    }

    /** No name can contain a colon, and IDs are not reused. */
    static String placeholder(AccountEntities account, Entity user) {
        return EntityKind.USER.arn(account.name().value(), "/", "renaming:" + user.id());
    }

    /** Returns false if the caller must try again with a new snapshot. */
    public boolean run(Commit commit) throws IamException {
        String from = account.arn(user);
        String to = account.arn(renamed);
        try {
            if (!from.equals(to)) {
                suspendGrants(from, to);
            }
            if (!commit.apply()) {
                if (current().byName(EntityKind.USER, renamed.name()).filter(other -> !other.id().equals(user.id()))
                        .isPresent()) {
                    // The next attempt will be refused.
                    restoreGrants();
                }
                return false;
            }
            restoreGrants();
            if (!from.equals(to)) {
                grants.edit(account.name(),
                        new PrincipalEdit(List::of, name -> List.of(name.equals(from) ? to : name)));
            }
            return true;
        } catch (IamException e) {
            throw e.code() == IamException.Code.UNAVAILABLE || e.code() == IamException.Code.LIMIT_EXCEEDED
                    ? new IamException(e.code(), e.text() + " The user may lack some grants until an UpdateUser for it"
                            + " succeeds; if it has its new name already, update it without a change.")
                    : e;
        }
    }

    private void suspendGrants(String from, String to) throws IamException {
        try {
            grants.edit(account.name(),
                    new PrincipalEdit(name -> List.of(name.equals(from) ? placeholder(account, user) : name),
                            name -> name.equals(from) ? List.of(from, to) : List.of(name)));
        } catch (IamException e) {
            try {
                // This visits the buckets in the same order, so it undoes everything before an unavailable bucket.
                restoreGrants();
            } catch (IamException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /** Gives the grants to the user's current ARN, and follows a concurrent rename or deletion on another node. */
    private void restoreGrants() throws IamException {
        Optional<String> holder = Optional.of(placeholder(account, user));
        while (holder.isPresent()) {
            AccountEntities current = current();
            Optional<String> arn = current.byId(user.id()).map(current::arn);
            if (arn.equals(holder)) {
                return;
            }
            String former = holder.get();
            grants.edit(account.name(),
                    new PrincipalEdit(name -> name.equals(former) ? arn.stream().toList() : List.of(name), List::of));
            holder = arn;
        }
    }

    private AccountEntities current() throws IamException {
        grants.store().awaitCurrent();
        return grants.store().account(account.name());
    }
}

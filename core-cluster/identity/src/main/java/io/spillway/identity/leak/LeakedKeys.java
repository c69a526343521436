package io.spillway.identity.leak;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.grant.NamedGrants;
import io.spillway.identity.leak.Finding.State;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;

/**
 * Traces an access key through a namespace, and revokes it with what it has granted. An interrupted revocation can be
 * repeated.
 */
public final class LeakedKeys {
    /** Each further pass means that credentials from the key have made changes meanwhile. */
    private static final int MAX_PASSES = 10;

    private final EntityStore store;
    private final AccessKeyRegister keys;
    private final Directory directory;
    private final RandomText random;
    private final InstantSource clock;

    private interface Removal {
        /** Applies the removal, or returns false if its snapshot is stale. */
        boolean apply() throws IamException, ObjectStoreException;
    }

    private record Step(AccountName account, List<Finding> findings, Removal removal) {
        Step(AccountName account, Finding finding) {
            this(account, List.of(finding), () -> true);
        }
    }

    public LeakedKeys(EntityStore store, AccessKeyRegister keys, Directory directory, SecureRandom random,
            InstantSource clock) {
        this.store = store;
        this.keys = keys;
        this.directory = directory;
        this.random = new RandomText(random);
        this.clock = clock;
    }

    /** Returns what a key, even a deleted one, has created or changed since a time. This is read-only. */
    public List<Finding> trace(NamespaceName namespace, String key, Instant since) throws IamException {
        List<Step> steps = plan(namespace, key, since, _ -> {});
        return report(steps, accounts(namespace, key, steps), Set.of());
    }

    /** Disables the key first, then removes what is revocable until a pass finds nothing new. */
    public List<Finding> revoke(NamespaceName namespace, String key, Instant since)
            throws IamException, ObjectStoreException {
        store.awaitCurrent();
        disable(namespace, key);
        List<AccountRevocation> committed = new ArrayList<>();
        List<Step> steps = plan(namespace, key, since, committed::add);
        Set<AccountName> accounts = accounts(namespace, key, steps);
        Set<Finding> revoked = new LinkedHashSet<>();
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            boolean again = false;
            for (Step step : steps) {
                List<Finding> revocable = step.findings.stream().filter(Finding::isRevocable).toList();
                if (!revocable.isEmpty() && (!step.removal.apply() || revoked.addAll(revocable))) {
                    again = true;
                    accounts.add(step.account);
                }
            }
            // This comes last, so that an unavailable bucket delays no revocation.
            if (!again && deleteDisabled(committed)) {
                return report(steps, accounts, revoked);
            }
            committed.clear();
            // Credentials that have just been revoked may have enabled it again.
            disable(namespace, key);
            steps = plan(namespace, key, since, committed::add);
        }
        throw new IamException(Code.UNAVAILABLE,
                "the key is disabled, but not all its grants are revoked, because the accounts keep"
                        + " changing; try again");
    }

    private boolean deleteDisabled(List<AccountRevocation> revocations) throws IamException {
        try {
            for (AccountRevocation revocation : revocations) {
                if (!revocation.deleteDisabled(store, new NamedGrants(store, directory))) {
                    return false;
                }
            }
            return true;
        } catch (IamException e) {
            throw new IamException(e.code(),
                    "the key and the users and roles that it created are disabled, but those are not deleted yet. "
                            + e.text());
        }
    }

    private void disable(NamespaceName namespace, String id) throws IamException {
        if (accountKey(namespace, id).isPresent()) {
            try {
                keys.disableAt(id, Optional.of(clock.instant()));
            } catch (IllegalArgumentException e) {
                throw new IamException(Code.DELETE_CONFLICT, "nothing was revoked: " + e.getMessage());
            }
            return;
        }
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            Optional<EntityStore.OwnedKey> found = iamKey(namespace, id);
            if (found.isEmpty()) {
                store.requireIntact();
                return;
            }
            Entity owner = found.get().owner();
            if (store.put(found.get().account(),
                    owner.withKeys(owner.keys().stream().map(key -> key.id().equals(id) ? key.withActive(false) : key)
                            .toList()),
                    Lineage.NONE, clock.instant().getEpochSecond())) {
                return;
            }
            store.awaitCurrent();
        }
        throw new IamException(Code.UNAVAILABLE, "nothing was revoked, because the account keeps changing; try again");
    }

    private Optional<AccountName> accountKey(NamespaceName namespace, String id) {
        return keys.list().stream().filter(key -> key.id().equals(id)).map(AccessKeyRegister.KeyEntry::account)
                .filter(namespace::contains).findAny();
    }

    private Optional<EntityStore.OwnedKey> iamKey(NamespaceName namespace, String id) {
        return store.key(id).filter(key -> namespace.contains(key.account().name()));
    }

    /** The key's account, and those that it has reached. */
    private Set<AccountName> accounts(NamespaceName namespace, String key, List<Step> steps) throws IamException {
        Set<AccountName> accounts = new HashSet<>();
        accountKey(namespace, key).or(() -> iamKey(namespace, key).map(owned -> owned.account().name()))
                .ifPresent(accounts::add);
        steps.stream().filter(step -> step.findings.stream().anyMatch(finding -> finding.state() != State.UNKNOWN))
                .forEach(step -> accounts.add(step.account));
        if (accounts.isEmpty()) {
            throw new IamException(Code.NO_SUCH_ENTITY, "there is no access key " + key
                    + ", and no recorded grant comes from it in the traced period; if it was deleted, search for it"
                    + " with: spillway cluster audit --search "
                    + key);
        }
        return accounts;
    }

    private static List<Finding> report(List<Step> steps, Set<AccountName> accounts, Set<Finding> revoked) {
        return Stream
                .concat(revoked.stream()
                        .map(done -> new Finding(State.REVOKED, done.subject(), done.what(), done.document())),
                        steps.stream()
                                .flatMap(step -> step.findings.stream().filter(finding -> !revoked.contains(finding)
                                        && (finding.state() != State.UNKNOWN || accounts.contains(step.account)))))
                .sorted(Comparator.comparing(Finding::state).thenComparing(Finding::subject)).toList();
    }

    /** Credentials come before buckets, so that they cannot write a bucket's policy again. */
    private List<Step> plan(NamespaceName namespace, String key, Instant since, Consumer<AccountRevocation> onCommit)
            throws IamException {
        store.awaitCurrent();
        var leak = new Leak(key, since, clock.instant().getEpochSecond());
        List<Step> steps = new ArrayList<>();
        for (AccountName account : directory.accounts().stream().filter(namespace::contains).toList()) {
            try {
                var revocation = new AccountRevocation(leak, store.account(account), random);
                steps.addFirst(new Step(account, revocation.findings(), () -> {
                    boolean stored = revocation.commit(store);
                    if (stored) {
                        onCommit.accept(revocation);
                    }
                    return stored;
                }));
            } catch (IamException e) {
                steps.add(unreadable(account, EntityKind.ROOT.arn(account.value(), "", ""), e.text()));
            }
            for (ContainerEntry bucket : directory.containersOf(account)) {
                if (bucket.state() == ContainerEntry.State.ACTIVE) {
                    plan(leak, bucket, steps);
                }
            }
        }
        return steps;
    }

    private static Step unreadable(AccountName account, String subject, String why) {
        return new Step(account, new Finding(State.REVIEW, subject, "not examined; try again: " + why));
    }

    private void plan(Leak leak, ContainerEntry bucket, List<Step> steps) {
        String arn = "arn:aws:s3:::" + bucket.name().localName();
        Map<String, String> documents;
        try {
            documents = directory.documents().documents(bucket.ref());
        } catch (ObjectStoreException e) {
            steps.add(unreadable(bucket.account(), arn, String.valueOf(e.getMessage())));
            return;
        }
        for (String kind : Authorship.BUCKET_KINDS) {
            Authorship authors = Authorship.of(documents, kind, leak.now());
            String document = documents.getOrDefault(kind, "");
            String what = "bucket " + kind;
            if (leak.wrote(authors) && !document.isEmpty()
                    && (kind.equals(BucketAccess.POLICY) || kind.equals(Acl.NAME))) {
                List<Finding> findings = new ArrayList<>();
                Optional<String> rest = kind.equals(Acl.NAME)
                        ? Optional.empty()
                        : Leak.withoutAllows(arn, what, document, findings);
                if (kind.equals(Acl.NAME)) {
                    findings.add(new Finding(State.REVOCABLE, arn, "bucket ACL: all grants to others", document));
                }
                steps.add(new Step(bucket.account(), findings, () -> reduce(bucket, kind, rest, authors)));
            } else if (leak.wrote(authors)) {
                steps.add(new Step(bucket.account(), new Finding(State.REVIEW, arn,
                        what + ": the key changed or deleted it, and the former value is not kept", document)));
            } else if (leak.touched(authors) && !document.isEmpty()) {
                steps.add(new Step(bucket.account(), Leak.editedSince(arn, what, document)));
            } else if (leak.isSuspected(authors)) {
                steps.add(new Step(bucket.account(), Leak.suspected(arn, what, document)));
            } else if (leak.isUnknown(authors) && !document.isEmpty()) {
                steps.add(new Step(bucket.account(), new Finding(State.UNKNOWN, arn, what, document)));
            }
        }
        if (BucketAccess.of(documents).hasAcls()) {
            steps.add(new Step(bucket.account(), new Finding(State.UNKNOWN, arn,
                    "object ACLs; the ownership BucketOwnerEnforced turns them all off")));
        }
    }

    /** Here the record follows the document, so that a repetition still finds a grant that an interruption has left. */
    private boolean reduce(ContainerEntry bucket, String kind, Optional<String> rest, Authorship authors)
            throws ObjectStoreException {
        directory.documents().setDocument(bucket.ref(), kind, rest);
        directory.documents().setDocument(bucket.ref(), kind + Authorship.SUFFIX,
                rest.map(denials -> Authorship.NONE.withNewValue(denials, authors.last()).encode()));
        return true;
    }
}

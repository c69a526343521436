package io.spillway.identity.grant;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityAuthors;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;
import io.spillway.policy.access.AccessPolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Policies and ACLs refer to names, so a grant would pass to a later user, role or account of the same name. This class
 * edits them when a name is given up. Each edit reads every bucket of the namespace, and can be repeated.
 */
public record NamedGrants(EntityStore store, Directory directory) {
    private static final Logger LOG = LoggerFactory.getLogger(NamedGrants.class);
    /** Each further attempt means that another change has succeeded. */
    static final int MAX_ATTEMPTS = 20;
    /** A role cannot be without a trust policy. */
    private static final String TRUST_NOBODY = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Principal":"*","Action":"sts:*"}]}""";

    /** Whether the account exists. */
    public boolean hasAccount(AccountName account) {
        return directory.hasAccount(account);
    }

    /** Removes a user, or a role and its sessions, from the policies that favour it. */
    public void remove(AccountEntities account, Entity entity) throws IamException {
        boolean isRole = entity.kind() == EntityKind.ROLE;
        if (isRole || entity.kind() == EntityKind.USER) {
            String arn = account.arn(entity);
            String sessions = Authenticator.sessionArn(account, entity, "");
            String placeholder = UserRename.placeholder(account, entity);
            edit(account.name(), PrincipalEdit.removing(
                    name -> name.equals(arn) || (isRole ? name.startsWith(sessions) : name.equals(placeholder))));
        }
    }

    /** Removes an account, with its users and roles, from the policies and bucket ACLs that favour it. */
    public void removeAccount(AccountName account) throws IamException {
        edit(account, PrincipalEdit.removing(name -> name.equals(account.value())
                || name.startsWith("arn:aws:iam::" + account + ":")
                || name.startsWith("arn:aws:sts::" + account + ":")));
        forEachBucket(account, bucket -> editDocument(bucket, Acl.NAME,
                acl -> Acl.decode(acl).without(account, bucket.account()).encode(bucket.account()).orElse("")));
    }

    /**
     * Removes an account from object ACLs. This lists every version of each bucket that has had ACLs.
     *
     * @param after the position that an earlier call has returned, or {@code /} to begin
     * @param shouldPause is asked after each page of versions
     * @return the position at which it has paused, or empty if it has finished
     */
    public Optional<String> removeFromObjectAcls(AccountName account, String after, BooleanSupplier shouldPause)
            throws IamException {
        store.requirePrimarySite(account);
        var sweep = new ObjectAclSweep(directory, account, after, shouldPause);
        forEachBucket(account, sweep::visit);
        return sweep.pausedAt();
    }

    void edit(AccountName subject, PrincipalEdit edit) throws IamException {
        store.requirePrimarySite(subject);
        forEachBucket(subject, bucket -> editDocument(bucket, BucketAccess.POLICY, edit::applyTo));
        for (AccountName account : accountsInNamespaceOf(subject)) {
            editTrustPolicies(account, edit);
        }
    }

    private List<AccountName> accountsInNamespaceOf(AccountName subject) {
        return directory.accounts().stream().filter(subject.namespace()::contains).toList();
    }

    private interface BucketEdit {
        void apply(ContainerEntry bucket) throws ObjectStoreException, IamException;
    }

    /** Visits the buckets in the order of their names. */
    private void forEachBucket(AccountName subject, BucketEdit edit) throws IamException {
        List<ContainerEntry> buckets = accountsInNamespaceOf(subject).stream()
                .flatMap(account -> directory.containersOf(account).stream())
                .filter(bucket -> bucket.state() == ContainerEntry.State.ACTIVE)
                .sorted(Comparator.comparing(bucket -> bucket.name().localName())).toList();
        for (ContainerEntry bucket : buckets) {
            try {
                edit.apply(bucket);
            } catch (ObjectStoreException.NoSuchContainer _) {
                // The bucket was deleted meanwhile.
            } catch (ObjectStoreException.UpgradeUnfinished e) {
                throw new IamException(Code.INVALID_ACTION, String.valueOf(e.getMessage()));
            } catch (ObjectStoreException e) {
                LOG.warn("The grants in bucket {} cannot be updated: {}", bucket.name(), e.getMessage());
                throw new IamException(Code.UNAVAILABLE, "A bucket that may grant access to this name is"
                        + " unavailable; try again. The node's log names the bucket and the cause.");
            }
        }
    }

    private void editDocument(ContainerEntry bucket, String kind, UnaryOperator<String> edit)
            throws ObjectStoreException, IamException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Map<String, String> stored = directory.documents().documents(bucket.ref());
            String before = stored.getOrDefault(kind, "");
            String after = before.isEmpty() ? "" : edit.apply(before);
            if (after.equals(before)) {
                return;
            }
            if (kind.equals(BucketAccess.POLICY)) {
                requireWithinSizeLimit(after);
            }
            Map<String, String> changes = new HashMap<>(Map.of(kind, after));
            Optional.ofNullable(stored.get(kind + Authorship.SUFFIX)).map(Authorship::decode)
                    .ifPresent(authors -> changes
                            .put(kind + Authorship.SUFFIX,
                                    after.isEmpty() ? "" : authors.withEdit(before, after).encode()));
            if (directory.documents().swapDocuments(bucket.ref(), stored, changes)) {
                return;
            }
        }
        throw keepsChanging();
    }

    private static void requireWithinSizeLimit(String policy) throws IamException {
        if (policy.getBytes(StandardCharsets.UTF_8).length > AccessPolicy.MAX_BYTES) {
            throw new IamException(Code.LIMIT_EXCEEDED,
                    "A policy that names this user would exceed its size limit; shorten it, or choose a shorter name.");
        }
    }

    private void editTrustPolicies(AccountName name, PrincipalEdit edit) throws IamException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            AccountEntities account = store.account(name);
            Map<String, Entity> entities = new HashMap<>(account.entities());
            Map<String, EntityAuthors> authors = new HashMap<>();
            for (Entity entity : account.all(EntityKind.ROLE).toList()) {
                Entity.Role role = entity.role();
                String edited = edit.applyTo(role.trust());
                String trust = edited.isEmpty() ? TRUST_NOBODY : edited;
                requireWithinSizeLimit(trust);
                entities.put(entity.id(), entity.with(
                        new Entity.Role(trust, role.description(), role.maxSessionSeconds(), role.secret(),
                                role.access())));
                var parts = new HashMap<>(account.authors(entity).parts());
                parts.computeIfPresent(EntityAuthors.Part.TRUST, (_, former) -> former.withEdit(role.trust(), trust));
                authors.put(entity.id(), new EntityAuthors(parts));
            }
            if (store.reduce(account, entities, authors)) {
                return;
            }
            store.awaitCurrent();
        }
        throw keepsChanging();
    }

    static IamException keepsChanging() {
        return new IamException(Code.UNAVAILABLE,
                "Other requests keep changing a policy or ACL that has this name; try again.");
    }
}

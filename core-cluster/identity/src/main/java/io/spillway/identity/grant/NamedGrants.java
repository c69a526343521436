package io.spillway.identity.grant;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;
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
    private static final int MAX_ATTEMPTS = 20;
    private static final int PAGE_SIZE = 1000;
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
            edit(account.name(),
                    PrincipalEdit.removing(name -> name.equals(arn) || (isRole && name.startsWith(sessions))));
        }
    }

    /** Prepares a user's renaming. A Deny names both ARNs, so that an interruption never widens the user's access. */
    public void beginRename(AccountName account, String from, String to) throws IamException {
        edit(account, new PrincipalEdit(name -> List.of(name.equals(from) ? to : name),
                name -> name.equals(from) ? List.of(from, to) : List.of(name)));
    }

    public void finishRename(AccountName account, String from, String to) throws IamException {
        edit(account, new PrincipalEdit(List::of, name -> List.of(name.equals(from) ? to : name)));
    }

    /** Removes an account, with its users and roles, from the policies and ACLs that favour it. */
    public void removeAccount(AccountName account) throws IamException {
        edit(account, PrincipalEdit.removing(name -> name.equals(account.value())
                || name.startsWith("arn:aws:iam::" + account + ":")
                || name.startsWith("arn:aws:sts::" + account + ":")));
        forEachBucket(account, bucket -> {
            editDocument(bucket, Acl.NAME,
                    acl -> Acl.decode(acl).without(account, bucket.account()).encode(bucket.account()).orElse(""));
            if (mayHaveObjectAcls(directory.documents().documents(bucket.ref()))) {
                removeFromObjectAcls(bucket, account);
            }
        });
    }

    private void edit(AccountName subject, PrincipalEdit edit) throws IamException {
        store.requirePrimarySite(subject);
        forEachBucket(subject, bucket -> editDocument(bucket, BucketAccess.POLICY, edit::applyTo));
        for (AccountName account : accountsBeside(subject)) {
            editTrustPolicies(account, edit);
        }
    }

    private List<AccountName> accountsBeside(AccountName subject) {
        return directory.accounts().stream().filter(subject.namespace()::contains).toList();
    }

    private interface BucketEdit {
        void apply(ContainerEntry bucket) throws ObjectStoreException, IamException;
    }

    private void forEachBucket(AccountName subject, BucketEdit edit) throws IamException {
        for (AccountName account : accountsBeside(subject)) {
            for (ContainerEntry bucket : directory.containersOf(account)) {
                try {
                    if (bucket.state() == ContainerEntry.State.ACTIVE) {
                        edit.apply(bucket);
                    }
                } catch (ObjectStoreException.NoSuchContainer _) {
                    // The bucket was deleted meanwhile.
                } catch (ObjectStoreException e) {
                    LOG.warn("The grants in bucket {} cannot be updated: {}", bucket.name(), e.getMessage());
                    throw new IamException(Code.UNAVAILABLE, "A bucket that may grant access to this name is"
                            + " unavailable; try again. The node's log names the bucket and the cause.");
                }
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
                requireReadable(after);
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

    private static void requireReadable(String policy) throws IamException {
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
                requireReadable(trust);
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

    /** Object ACLs stay stored while they are turned off, so a bucket whose ownership was changed may have some. */
    private static boolean mayHaveObjectAcls(Map<String, String> documents) {
        return BucketAccess.of(documents).hasAcls() || (documents.containsKey(BucketAccess.OWNERSHIP)
                && !Authorship.of(documents, BucketAccess.OWNERSHIP, 0).earlier().equals(Lineage.NONE));
    }

    private void removeFromObjectAcls(ContainerEntry bucket, AccountName account) throws ObjectStoreException {
        var page = new VersionListing(List.of(), List.of(), Optional.of(""), Optional.empty());
        while (page.nextKey().isPresent()) {
            page = directory.versions(bucket.ref(),
                    new VersionListRequest("", "", page.nextKey().get(), page.nextVersion(), page.nextPosition(),
                            PAGE_SIZE));
            for (VersionListing.Entry entry : page.entries()) {
                Optional<Acl> stored = entry instanceof VersionListing.Version(var _, ObjectStat stat, var _)
                        ? stat.attributes().system(Acl.NAME).map(Acl::decode)
                        : Optional.empty();
                Optional<Acl> edited = stored.map(acl -> acl.without(account, bucket.account()));
                if (!edited.equals(stored)) {
                    Outcome outcome = directory
                            .propose(new ObjectCommand.SetObjectAcl(bucket.ref(), entry.key(), entry.id(),
                                    edited.flatMap(acl -> acl.encode(bucket.account()))));
                    if (!(outcome instanceof Outcome.Refused(Refusal.NoSuchVersion _))) {
                        Outcome.Applied _ = outcome.applied();
                    }
                }
            }
        }
    }

    private static IamException keepsChanging() {
        return new IamException(Code.UNAVAILABLE,
                "Other requests keep changing a policy that has this name; try again.");
    }
}

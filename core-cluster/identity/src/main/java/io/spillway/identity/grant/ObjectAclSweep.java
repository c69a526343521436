package io.spillway.identity.grant;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import io.spillway.cluster.api.access.Acl;
import io.spillway.cluster.api.access.Authorship;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Lineage;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectReader.VersionListRequest;
import io.spillway.cluster.api.object.ObjectReader.VersionListing;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Refusal;

/**
 * Removes a deleted account from the object ACLs of buckets, which it must visit in the order of their names. It can
 * pause, and a later sweep resumes on any node at the position {@code BUCKET/KEY}, the last key that is finished.
 */
final class ObjectAclSweep {
    private static final int PAGE_SIZE = 1000;

    private final Directory directory;
    private final AccountName account;
    private final String firstBucket;
    private final String afterKey;
    private final BooleanSupplier shouldPause;
    private Optional<String> pausedAt = Optional.empty();

    ObjectAclSweep(Directory directory, AccountName account, String after, BooleanSupplier shouldPause) {
        this.directory = directory;
        this.account = account;
        String[] position = after.split("/", 2);
        this.firstBucket = position[0];
        this.afterKey = position.length > 1 ? position[1] : "";
        this.shouldPause = shouldPause;
    }

    Optional<String> pausedAt() {
        return pausedAt;
    }

    void visit(ContainerEntry bucket) throws ObjectStoreException, IamException {
        String name = bucket.name().localName();
        if (pausedAt.isPresent() || name.compareTo(firstBucket) < 0
                || !mayHaveObjectAcls(directory.documents().documents(bucket.ref()))) {
            return;
        }
        var page = new VersionListing(List.of(), List.of(), Optional.of(name.equals(firstBucket) ? afterKey : ""),
                Optional.empty());
        while (page.nextKey().isPresent() && pausedAt.isEmpty()) {
            page = editPage(bucket, new VersionListRequest("", "", page.nextKey().get(), page.nextVersion(),
                    page.nextPosition(), PAGE_SIZE));
            if (shouldPause.getAsBoolean()) {
                pausedAt = lastFinishedKey(page).map(key -> name + "/" + key);
            }
        }
    }

    /** The next page may have more versions of this page's last key. */
    private static Optional<String> lastFinishedKey(VersionListing page) {
        return page.entries().reversed().stream().map(entry -> entry.key().value())
                .filter(key -> !page.nextKey().equals(Optional.of(key))).findFirst();
    }

    /** Object ACLs stay stored while they are turned off, so a bucket whose ownership was changed may have some. */
    private static boolean mayHaveObjectAcls(Map<String, String> documents) {
        return BucketAccess.of(documents).hasAcls() || (documents.containsKey(BucketAccess.OWNERSHIP)
                && !Authorship.of(documents, BucketAccess.OWNERSHIP, 0).earlier().equals(Lineage.NONE));
    }

    private VersionListing editPage(ContainerEntry bucket, VersionListRequest request)
            throws ObjectStoreException, IamException {
        for (int attempt = 0; attempt < NamedGrants.MAX_ATTEMPTS; attempt++) {
            VersionListing page = directory.versions(bucket.ref(), request);
            boolean finished = true;
            for (VersionListing.Entry entry : page.entries()) {
                finished &= editVersion(bucket, entry);
            }
            if (finished) {
                return page;
            }
        }
        throw NamedGrants.keepsChanging();
    }

    /** Returns false if the ACL has changed since the listing. */
    private boolean editVersion(ContainerEntry bucket, VersionListing.Entry entry) throws ObjectStoreException {
        Optional<String> stored = entry instanceof VersionListing.Version version
                ? version.stat().attributes().system(Acl.NAME)
                : Optional.empty();
        Optional<Acl> before = stored.map(Acl::decode);
        Optional<Acl> after = before.map(acl -> acl.without(account, bucket.account()));
        if (after.equals(before)) {
            return true;
        }
        Outcome outcome = directory.propose(new ObjectCommand.SetObjectAcl(bucket.ref(), entry.key(), entry.id(),
                after.flatMap(acl -> acl.encode(bucket.account())), stored));
        if (outcome instanceof Outcome.Refused(Refusal.ConditionFailed _)) {
            return false;
        }
        if (!(outcome instanceof Outcome.Refused(Refusal.NoSuchVersion _))) {
            Outcome.Applied _ = outcome.applied();
        }
        return true;
    }
}

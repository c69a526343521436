package io.spillway.gateway.swift.container;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.s3.report.BucketCatalog;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Maps containers to buckets. Swift's names are free-form and unique within an account, while bucket names are
 * restricted and global. A container is the account's bucket of the same name, or else the bucket whose name is derived
 * from both.
 */
public record ContainerNames(Containers store, BucketCatalog catalog) {
    /** The bucket document with the container's name, where the two differ. */
    static final String DOCUMENT = "swift-name";
    private static final int MAX_READABLE = 40;

    public Optional<ContainerName> find(SwiftPath path) throws ObjectStoreException {
        if (ContainerName.isLegal(path.container())) {
            ContainerName same = path.account().namespace().bucket(path.container());
            if (owns(path.account(), same)) {
                return Optional.of(same);
            }
        }
        ContainerName derived = derived(path);
        return owns(path.account(), derived) ? Optional.of(derived) : Optional.empty();
    }

    public ContainerName bucket(SwiftPath path) throws SwiftException, ObjectStoreException {
        return find(path)
                .orElseThrow(() -> new SwiftException(404, "The container " + path.container() + " does not exist"));
    }

    public ObjectRef object(SwiftPath path) throws SwiftException, ObjectStoreException {
        ObjectKey key = path.key();
        return ObjectRef.current(bucket(path), key);
    }

    /** The name under which the account lists a bucket. */
    String container(AccountName account, ContainerName bucket) throws ObjectStoreException {
        Optional<String> name = catalog.find(bucket).map(found -> found.documents().get(DOCUMENT));
        return name.isPresent() && find(new SwiftPath(account, name.get(), "")).equals(Optional.of(bucket))
                ? name.get()
                : bucket.localName();
    }

    /** Only a miss waits for the read barrier; the store passes one before it authorises anything. */
    private boolean owns(AccountName account, ContainerName bucket) throws ObjectStoreException {
        try {
            return catalog.find(bucket).filter(found -> found.owner().equals(account)).isPresent()
                    || store.configuration(bucket).owner().equals(account);
        } catch (ObjectStoreException.NoSuchContainer _) {
            return false;
        }
    }

    static ContainerName derived(SwiftPath path) {
        String readable = (path.container() + "-").replaceAll("[^A-Za-z0-9]+", "-").replaceFirst("^-", "")
                .toLowerCase(Locale.ROOT);
        byte[] hash = Digests.sha256().digest((path.account() + "/" + path.container()).getBytes(UTF_8));
        return path.account().namespace().bucket(readable.substring(0, Math.min(MAX_READABLE, readable.length()))
                + HexFormat.of().formatHex(hash, 0, 8));
    }
}

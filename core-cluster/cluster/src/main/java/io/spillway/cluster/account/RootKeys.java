package io.spillway.cluster.account;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.account.DeletedRootKeys.Cause;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Directory;

/** Replaces root keys, and ends the replaced ones at both sites of a pair. */
public final class RootKeys {
    /** Nodes that start together make the same change, and each of the others can get in the way once. */
    private static final int MAX_ATTEMPTS = 10;

    private final SealedAccessKeys keys;
    private final DeletedRootKeys deleted;
    private final Directory directory;

    RootKeys(SealedAccessKeys keys, DeletedRootKeys deleted, Directory directory) {
        this.keys = keys;
        this.deleted = deleted;
        this.directory = directory;
    }

    /** The result of {@link #replace}. */
    public enum Replacement {
        /** The key works, and this call has ended no other. */
        REGISTERED,
        /** The key works, and this call has ended its predecessor. */
        REPLACED,
        /** Nothing has changed, because the key was withdrawn or its ID belongs to an ordinary key. */
        REFUSED
    }

    /** Registers a changed root key, and deletes the one that it replaces: that of the same ID, or of the former one. */
    public Replacement replace(Optional<String> formerId, AccessKey root) throws ObjectStoreException.Unavailable {
        boolean replaced = false;
        for (int attempt = 1;; attempt++) {
            directory.awaitCurrent();
            try {
                Optional<AccessKey> holder = keys.findStored(root.id());
                if (holder.filter(key -> !DeletedRootKeys.isLikeRoot(key) || key.equals(root) && hasEnd(key))
                        .isPresent()) {
                    return Replacement.REFUSED;
                }
                if (!holder.equals(Optional.of(root))) {
                    if (deleted.find(root).isPresent()) {
                        return Replacement.REFUSED;
                    }
                    replaced |= remove(holder, Cause.REPLACED);
                    keys.addRoot(root);
                }
                replaced |= remove(formerId.filter(id -> !id.equals(root.id())).flatMap(keys::findStored),
                        Cause.REPLACED);
                return replaced ? Replacement.REPLACED : Replacement.REGISTERED;
            } catch (IllegalArgumentException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private boolean hasEnd(AccessKey key) {
        return keys.list().stream().anyMatch(entry -> entry.id().equals(key.id()) && entry.validUntil().isPresent());
    }

    /** Lets {@link #replace} accept a key that was replaced earlier. A key that was deleted stays invalid. */
    public void allowReturn(AccessKey root) throws ObjectStoreException.Unavailable {
        directory.awaitCurrent();
        deleted.forgetReplacement(root);
    }

    /** Returns digests of the root keys that this site has replaced, for the peer's {@link #removeReplacedByPeer}. */
    public Set<String> listReplaced() {
        return deleted.listReplaced();
    }

    /** Deletes this site's copies of the keys that the peer has replaced. This site's own root key stays. */
    public void removeReplacedByPeer(Set<String> digests) {
        Stream<String> ids = digests.stream().map(digest -> digest.split("/", 2)[0]).distinct();
        ids.filter(id -> !keys.isRoot(id)).forEach(
                id -> remove(keys.findStored(id).filter(key -> DeletedRootKeys.isListed(key, digests)), Cause.PEER));
    }

    /** Deletes the root key of a former peer, even if it is this site's too. */
    public void removeOfFormerPeer(String id) {
        boolean _ = remove(keys.findStored(id), Cause.PEER);
    }

    private boolean remove(Optional<AccessKey> key, Cause cause) {
        key.ifPresent(root -> keys.removeRoot(root, cause));
        return key.isPresent();
    }
}

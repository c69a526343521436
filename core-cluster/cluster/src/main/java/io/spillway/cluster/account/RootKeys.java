package io.spillway.cluster.account;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.account.DeletedRootKeys.Cause;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.Directory;
import io.spillway.cluster.directory.NamespaceCommand.KeepSetting;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.SharedState;

/** Replaces root keys, and ends the replaced ones at both sites of a pair. */
public final class RootKeys {
    /** Nodes that start together make the same change, and each of the others can get in the way once. */
    private static final int MAX_ATTEMPTS = 10;
    private static final String ID_ROW = "root-key-id";

    private final SealedAccessKeys keys;
    private final DeletedRootKeys deleted;
    private final Directory directory;
    private final SharedState state;

    RootKeys(SealedAccessKeys keys, DeletedRootKeys deleted, Directory directory) {
        this.state = deleted.directory();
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

    /** Returns the IDs that {@link #remember} has stored. They may be stale on a node that has just started. */
    public List<String> listRememberedIds() {
        return state.stateStore().find(ID_ROW).map(row -> List.of(row.split(" ", -1))).orElse(List.of());
    }

    /**
     * Stores the ID of a valid root key, so that its successor can end it even if the file that named it is gone. A
     * generated key ends no other, so the earlier IDs stay while their keys exist.
     */
    public void remember(AccessKey root) throws ObjectStoreException.Unavailable {
        if (listRememberedIds().equals(List.of(root.id()))) {
            return;
        }
        directory.awaitCurrent();
        List<String> ids = Stream.concat(listRememberedIds().stream(), Stream.of(root.id())).distinct()
                .filter(id -> keys.findStored(id).isPresent()).toList();
        if (keys.find(root.id()).equals(Optional.of(root)) && !ids.equals(listRememberedIds())) {
            Outcome.Applied _ = state.propose(new KeepSetting(ID_ROW, Optional.of(String.join(" ", ids))))
                    .appliedTo("access key " + root.id(), "changed");
        }
    }

    /** Registers a changed root key, and deletes the keys that have its ID or one of the former IDs. */
    public Replacement replace(List<String> formerIds, AccessKey root) throws ObjectStoreException.Unavailable {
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
                for (String id : formerIds) {
                    replaced |= !id.equals(root.id()) && remove(keys.findStored(id), Cause.REPLACED);
                }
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

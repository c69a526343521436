package io.spillway.identity.credential;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.spillway.cluster.api.account.AccessKeys;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.identity.store.EntityStore;

/**
 * Presigned URLs that can be revoked singly. A link's ID is an alias of the access key that signed it, and stands in
 * the signed part of the URL, so its holder cannot put the key's own ID there. A link works only while its row exists.
 * Rows are neither restored nor replicated, because a copy could miss a revocation.
 */
public final class ShareLinks {
    /** A namespace backup finds the link's namespace by this label. */
    private static final String BUCKET_LABEL = "bucket=";
    private static final RowCodec<Link> ROWS = RowLayout.SHARE_LINK.ofFields(
            (id, row) -> new Link(id, row.text("bucket").substring(BUCKET_LABEL.length()), row.text("key"),
                    row.text("account"), row.text("access-key"), row.time("expires")),
            link -> List.of(BUCKET_LABEL + link.bucket, link.account, link.accessKeyId, link.expires, link.key));
    private static final String ID_PREFIX = "SPWL";
    /** Tenants create links, and every node stores them. */
    private static final int MAX_PER_ACCOUNT = 1000;
    /** Each deletion costs a commit. Pruning several expired links per new link keeps the table shrinking. */
    private static final int MAX_PRUNED_PER_ADD = 4;

    private final StateStore stateStore;
    private final EntityStore barrier;
    private final SecureRandom random;
    private final InstantSource clock;

    /** @param account and {@code accessKeyId} are the signer's */
    public record Link(String id, String bucket, String key, String account, String accessKeyId, Instant expires) {}

    public ShareLinks(StateStore stateStore, EntityStore barrier, SecureRandom random, InstantSource clock) {
        this.stateStore = stateStore;
        this.barrier = barrier;
        this.random = random;
        this.clock = clock;
    }

    /** The key under a new link's ID. What it signs works after {@link #add}. */
    public AccessKey alias(AccessKey signer) {
        return new AccessKey(ID_PREFIX + HexFormat.of().withUpperCase().toHexDigits(random.nextLong()), signer.secret(),
                signer.account());
    }

    public synchronized void add(Link link) throws IamException, ObjectStoreException {
        List<Link> stored = stored();
        if (stored.stream().filter(other -> isValid(other) && other.account.equals(link.account))
                .count() >= MAX_PER_ACCOUNT) {
            throw new IamException(IamException.Code.VALIDATION, "account " + link.account + " has " + MAX_PER_ACCOUNT
                    + " share links, which is the limit; revoke some");
        }
        for (Link expired : stored.stream().filter(other -> !isValid(other)).limit(MAX_PRUNED_PER_ADD).toList()) {
            revoke(expired);
        }
        ROWS.in(stateStore).put(link.id, link);
    }

    /** Returns the unexpired links, sorted by expiry. */
    public List<Link> list() throws IamException {
        return stored().stream().filter(this::isValid).sorted(Comparator.comparing(Link::expires)).toList();
    }

    public void revoke(Link link) throws ObjectStoreException {
        ROWS.in(stateStore).delete(link.id);
    }

    /** Wraps a key lookup so that it also resolves link IDs. */
    public AccessKeys withLinkAliases(AccessKeys keys) {
        return new AccessKeys() {
            @Override
            public Optional<AccessKey> find(String id) {
                return keys.find(id);
            }

            @Override
            public Optional<AccessKey> find(String id, Optional<Secret> token) throws IamException {
                Optional<AccessKey> key = keys.find(id, token);
                if (key.isPresent() || !id.startsWith(ID_PREFIX)) {
                    return key;
                }
                barrier.awaitCurrent();
                Optional<Link> link = ROWS.in(stateStore).find(id)
                        .filter(ShareLinks.this::isValid);
                return link.isEmpty() ? Optional.empty() : keys.find(link.get().accessKeyId, Optional.empty());
            }
        };
    }

    private List<Link> stored() throws IamException {
        barrier.awaitCurrent();
        return List.copyOf(ROWS.in(stateStore).all().values());
    }

    private boolean isValid(Link link) {
        return link.expires.isAfter(clock.instant());
    }
}

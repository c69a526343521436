package io.spillway.gateway.s3.draft;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.event.NotificationRule;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.Containers.Capacity;
import io.spillway.cluster.api.object.Containers.ContainerStat;
import io.spillway.cluster.api.object.Containers.StoredLifecycle;
import io.spillway.cluster.api.object.Containers.Versioning;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectStore;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.Tags;

/** The settings of one bucket, which need not exist. Changes stay in memory until {@link #store}. */
final class DraftSettings implements Containers {
    private final Containers real;
    private final AccountName owner;
    private final ContainerName bucket;
    private final BucketDraft.Expected expected;
    private final Map<String, String> documents = new HashMap<>();
    private Versioning versioning = Versioning.OFF;
    private Optional<ObjectLock.Settings> lock = Optional.empty();
    private Tags tags = Tags.NONE;
    private List<NotificationRule> notifications = List.of();
    private Optional<StoredLifecycle> lifecycle = Optional.empty();
    /** The last change of each setting, in the order of the first. */
    private final Map<String, Change> changes = new LinkedHashMap<>();

    private interface Change {
        void store() throws ObjectStoreException;
    }

    DraftSettings(Containers real, AccountName owner, ContainerName bucket, BucketDraft.Expected expected) {
        this.real = real;
        this.owner = owner;
        this.bucket = bucket;
        this.expected = expected;
    }

    void load(RequestContext context) throws ObjectStoreException {
        versioning = real.versioning(context, bucket);
        lock = real.objectLock(context, bucket);
        tags = real.containerTags(context, bucket);
        notifications = real.notifications(context, bucket);
        lifecycle = real.lifecycle(context, bucket);
        documents.putAll(real.configuration(bucket).documents());
    }

    /**
     * Stricter blocks go first, and the settings that switch grants on go last, so that no step in between opens the
     * bucket.
     */
    void store() throws ObjectStoreException {
        BucketAccess before = real.configuration(bucket).access();
        BucketAccess after = BucketAccess.of(documents);
        if (changes.containsKey(BucketAccess.PUBLIC_ACCESS)
                && Stream.of(BucketAccess.Block.values()).filter(before::isBlockEnabled)
                        .allMatch(after::isBlockEnabled)) {
            Objects.requireNonNull(changes.remove(BucketAccess.PUBLIC_ACCESS)).store();
        }
        for (String setting : changes.keySet().stream()
                .sorted(Comparator.comparing(Set.of(BucketAccess.OWNERSHIP, BucketAccess.PUBLIC_ACCESS)::contains))
                .toList()) {
            Objects.requireNonNull(changes.remove(setting)).store();
        }
    }

    /** The S3 operations take a whole store, although those on settings call only this part of it. */
    ObjectStore asStore() {
        return (ObjectStore) Proxy.newProxyInstance(ObjectStore.class.getClassLoader(),
                new Class<?>[]{ObjectStore.class}, (_, method, arguments) -> {
                    try {
                        return method.invoke(this, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    @Override
    public ContainerStat statContainer(RequestContext context, ContainerName name) {
        return new ContainerStat(owner, bucket, Instant.EPOCH, Optional.empty());
    }

    @Override
    public Tags containerTags(RequestContext context, ContainerName name) {
        return tags;
    }

    @Override
    public void tagContainer(RequestContext context, ContainerName name, Tags next) {
        tags = next;
        changes.put("tags", () -> real.tagContainer(context, bucket, next));
    }

    @Override
    public List<NotificationRule> notifications(RequestContext context, ContainerName name) {
        return notifications;
    }

    @Override
    public void setNotifications(RequestContext context, ContainerName name, List<NotificationRule> rules)
            throws ObjectStoreException {
        for (NotificationRule rule : rules) {
            if (!expected.hasWebhook(owner, rule.webhook())) {
                throw new ObjectStoreException.NoSuchWebhook(rule.webhook());
            }
        }
        notifications = rules;
        changes.put("notifications", () -> real.setNotifications(context, bucket, rules));
    }

    @Override
    public Versioning versioning(RequestContext context, ContainerName name) {
        return versioning;
    }

    @Override
    public void setVersioning(RequestContext context, ContainerName name, Versioning next) {
        if (lock.isPresent() && next != Versioning.ENABLED) {
            throw new IllegalArgumentException("a bucket with object lock keeps versioning enabled");
        }
        versioning = next;
        changes.put("versioning", () -> real.setVersioning(context, bucket, next));
    }

    @Override
    public Optional<ObjectLock.Settings> objectLock(RequestContext context, ContainerName name) {
        return lock;
    }

    @Override
    public void setObjectLock(RequestContext context, ContainerName name, ObjectLock.Settings next) {
        if (versioning != Versioning.ENABLED) {
            throw new IllegalArgumentException("object lock needs \"versioning: Enabled\"");
        }
        lock = Optional.of(next);
        changes.put("object-lock", () -> real.setObjectLock(context, bucket, next));
    }

    @Override
    public Optional<StoredLifecycle> lifecycle(RequestContext context, ContainerName name) {
        return lifecycle;
    }

    @Override
    public void setLifecycle(RequestContext context, ContainerName name, Optional<StoredLifecycle> next) {
        lifecycle = next;
        changes.put("lifecycle", () -> real.setLifecycle(context, bucket, next));
    }

    @Override
    public Optional<String> setting(RequestContext context, ContainerName name, String kind) {
        return Optional.ofNullable(documents.get(kind));
    }

    @Override
    public void configure(RequestContext context, ContainerName name, String kind, Optional<String> document) {
        document.ifPresentOrElse(text -> documents.put(kind, text), () -> documents.remove(kind));
        changes.put(kind, () -> real.configure(context, bucket, kind, document));
    }

    @Override
    public BucketConfiguration configuration(ContainerName name) throws ObjectStoreException {
        if (!name.equals(bucket) && !expected.createsBucket(name)) {
            return real.configuration(name);
        }
        Map<String, String> own = name.equals(bucket) ? Map.copyOf(documents) : Map.of();
        return new BucketConfiguration(owner, own, BucketAccess.of(own));
    }

    @Override
    public boolean hasAccount(AccountName account) {
        return expected.hasAccount(account);
    }

    @Override
    public void createContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> policy) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void createLockingContainer(RequestContext context, ContainerName name, Optional<StoragePolicyName> policy) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<ContainerStat> listContainers(RequestContext context) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void deleteContainer(RequestContext context, ContainerName name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Capacity capacity(ContainerName name) {
        throw new UnsupportedOperationException();
    }

}

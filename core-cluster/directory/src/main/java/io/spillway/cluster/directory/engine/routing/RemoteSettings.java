package io.spillway.cluster.directory.engine.routing;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.setting.ContainerSettings;
import io.spillway.cluster.directory.engine.hosting.RootView;
import io.spillway.cluster.directory.engine.protocol.LeaderCalls;

/**
 * The settings of buckets whose leader is another node. Each request checks them once, and they travel only when they
 * may have changed.
 */
final class RemoteSettings {
    /** Long enough for the start of a request. */
    private static final long TTL_NANOS = Duration.ofSeconds(1).toNanos();
    /** Settings can have hundreds of kilobytes, though most have none. */
    private static final int MAX_CACHE_ENTRIES = 512;

    private final RootView root;
    private final Map<ContainerRef, CachedSettings> cache = new ConcurrentHashMap<>();

    private volatile long fullAt = System.nanoTime() - TTL_NANOS;

    private record CachedSettings(int group, long version, long askedAt, Optional<ContainerSettings> settings) {}

    RemoteSettings(RootView root) {
        this.root = root;
    }

    ContainerSettings getCachedOrFetch(int group, ContainerRef bucket) throws IOException {
        CachedSettings known = cache.get(bucket);
        return known != null && known.settings.isPresent() && System.nanoTime() - known.askedAt < TTL_NANOS
                ? known.settings.get()
                : fetch(group, bucket);
    }

    ContainerSettings fetch(int group, ContainerRef bucket) throws IOException {
        long askedAt = System.nanoTime();
        Optional<CachedSettings> known = Optional.ofNullable(cache.get(bucket)).filter(last -> last.group == group);
        LeaderCalls.Settings answer = root.remoteGroup(group).leaderCalls().settings(bucket,
                known.map(CachedSettings::version).orElse(-1L));
        if (!answer.takesInline()) {
            fullAt = System.nanoTime();
        }
        ContainerSettings settings = answer.changed().map(ContainerSettings.Snapshot::parse)
                .or(() -> known.flatMap(CachedSettings::settings)).orElseThrow();
        putInCache(bucket, new CachedSettings(group, answer.version(), askedAt, Optional.of(settings)));
        return settings;
    }

    /** False just after a leader has said that its metadata disk is nearly full. */
    boolean leadersTakeInline() {
        return System.nanoTime() - fullAt >= TTL_NANOS;
    }

    /** Invalidates a bucket's cached settings and any responses in flight, so that the next reader fetches them. */
    void expire(ContainerRef bucket) {
        putInCache(bucket, new CachedSettings(-1, -1, System.nanoTime(), Optional.empty()));
    }

    private void putInCache(ContainerRef bucket, CachedSettings next) {
        if (cache.size() > MAX_CACHE_ENTRIES) {
            cache.values().removeIf(known -> next.askedAt - known.askedAt > TTL_NANOS);
        }
        cache.merge(bucket, next, (known, _) -> known.askedAt - next.askedAt > 0 ? known : next);
    }
}

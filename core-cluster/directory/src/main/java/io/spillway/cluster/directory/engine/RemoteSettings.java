package io.spillway.cluster.directory.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.directory.container.ContainerSettings;

/** The settings of buckets whose leader is another node. Each request checks them once, and they travel only when they may have changed. */
final class RemoteSettings {
    /** Long enough for the start of a request. */
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();
    /** Settings can have hundreds of kilobytes, though most have none. */
    private static final int CACHED = 512;

    private final RootView root;
    private final Map<ContainerRef, Known> cache = new ConcurrentHashMap<>();

    private volatile long fullAt = System.nanoTime() - FRESH_NANOS;

    private record Known(int group, long version, long askedAt, Optional<ContainerSettings> settings) {}

    RemoteSettings(RootView root) {
        this.root = root;
    }

    ContainerSettings recent(int group, ContainerRef bucket) throws IOException {
        Known known = cache.get(bucket);
        return known != null && known.settings.isPresent() && System.nanoTime() - known.askedAt < FRESH_NANOS
                ? known.settings.get()
                : fetch(group, bucket);
    }

    ContainerSettings fetch(int group, ContainerRef bucket) throws IOException {
        long askedAt = System.nanoTime();
        Optional<Known> known = Optional.ofNullable(cache.get(bucket)).filter(last -> last.group == group);
        LeaderCalls.Settings answer = root.remote(group).leader().settings(bucket,
                known.map(Known::version).orElse(-1L));
        if (!answer.takesInline()) {
            fullAt = System.nanoTime();
        }
        ContainerSettings settings = answer.changed().map(ContainerSettings.Snapshot::parse)
                .or(() -> known.flatMap(Known::settings)).orElseThrow();
        remember(bucket, new Known(group, answer.version(), askedAt, Optional.of(settings)));
        return settings;
    }

    /** False just after a leader has said that its metadata disk is nearly full. */
    boolean leadersTakeInline() {
        return System.nanoTime() - fullAt >= FRESH_NANOS;
    }

    /** Invalidates a bucket's cached settings and any responses in flight, so that the next reader fetches them. */
    void expire(ContainerRef bucket) {
        remember(bucket, new Known(-1, -1, System.nanoTime(), Optional.empty()));
    }

    private void remember(ContainerRef bucket, Known next) {
        if (cache.size() > CACHED) {
            cache.values().removeIf(known -> next.askedAt - known.askedAt > FRESH_NANOS);
        }
        cache.merge(bucket, next, (known, _) -> known.askedAt - next.askedAt > 0 ? known : next);
    }
}

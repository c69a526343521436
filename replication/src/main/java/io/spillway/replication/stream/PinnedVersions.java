package io.spillway.replication.stream;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.directory.Metachunk;
import org.jspecify.annotations.Nullable;

/**
 * Versions that are opened before the secondary asks for their data. An open version keeps its chunk files, so it can be
 * sent although a client has overwritten it. A pin covers the first page of metachunks.
 */
final class PinnedVersions {
    private final Map<VersionId, Pin> pins = new ConcurrentHashMap<>();

    private record Pin(ContainerRef container, AtomicReference<@Nullable ObjectContent> content,
            List<Metachunk> page) {}

    boolean contains(VersionId version) {
        return pins.containsKey(version);
    }

    void add(ContainerRef container, VersionId version, ObjectContent content, List<Metachunk> page) {
        pins.put(version, new Pin(container, new AtomicReference<>(content), page));
    }

    List<Metachunk> metachunks(VersionId version) {
        return Optional.ofNullable(pins.get(version)).map(Pin::page).orElse(List.of());
    }

    /** Hands the open content to one caller, who closes it. */
    Optional<ObjectContent> take(VersionId version) {
        return Optional.ofNullable(pins.get(version)).map(pin -> pin.content.getAndSet(null));
    }

    void release(VersionId version) {
        take(version).ifPresent(ObjectContent::close);
        pins.remove(version);
    }

    List<VersionId> versionsOf(ContainerRef container) {
        return pins.entrySet().stream().filter(pin -> pin.getValue().container.equals(container))
                .map(Map.Entry::getKey).toList();
    }
}

package io.spillway.gateway.swift.manifest;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectReader;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.transition.LargeObjects;
import io.spillway.gateway.swift.container.ContainerNames;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;

/** Tells the tiering engine which objects a manifest needs. */
public record ManifestSegments(ObjectReader store, ContainerNames names,
        Function<ContainerName, Optional<ContainerRef>> buckets) implements LargeObjects {
    private static final RequestContext CONTEXT = new RequestContext(
            new RequestContext.Principal.SystemPrincipal("segments"), "segments", Instant.MAX);

    @Override
    public List<LargeObjects.Segment> segments(AccountName owner, ObjectRef manifest, ObjectAttributes attributes)
            throws ObjectStoreException {
        try {
            return switch (Manifest.of(attributes).orElse(null)) {
                case null -> List.of();
                case Manifest.Static _ -> read(owner, manifest);
                case Manifest.Dynamic(String location) ->
                    List.of(resolve(SwiftPath.in(owner, SwiftPath.decode(location)), Optional.empty()));
            };
        } catch (SwiftException | IOException e) {
            throw new ObjectStoreException.Damaged("the manifest " + manifest + " is unusable: " + e.getMessage(), e);
        }
    }

    private List<LargeObjects.Segment> read(AccountName owner, ObjectRef manifest)
            throws ObjectStoreException, SwiftException, IOException {
        List<LargeObjects.Segment> segments = new ArrayList<>();
        try (ObjectContent stored = SwiftFilters.unjoined(() -> store.get(CONTEXT, manifest))) {
            for (JsonNode segment : Manifest.segments(stored)) {
                if (!segment.has("data")) {
                    segments.add(resolve(SwiftPath.in(owner, segment.path("name").asText()),
                            Optional.of(segment.path("hash").asText())));
                }
            }
        }
        return segments;
    }

    private static LargeObjects.Segment resolve(SwiftPath path, Optional<String> hash) {
        return new LargeObjects.Segment(path.account(), path.container(), path.object(), hash);
    }

    @Override
    public Optional<ContainerRef> bucket(AccountName owner, String container) throws ObjectStoreException {
        return names.find(new SwiftPath(owner, container, "")).flatMap(buckets);
    }
}

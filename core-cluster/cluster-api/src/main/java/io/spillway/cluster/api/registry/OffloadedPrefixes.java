package io.spillway.cluster.api.registry;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * The prefixes under which a bucket holds only the offloaded part of a share. They are a document of the bucket, so a
 * restore and a second site have them whenever they have the objects.
 */
public record OffloadedPrefixes(List<String> prefixes) {
    private static final String KIND = "offloaded";

    public static OffloadedPrefixes in(Map<String, String> documents) {
        return new OffloadedPrefixes(documents.getOrDefault(KIND, "").lines()
                .map(line -> URLDecoder.decode(line, StandardCharsets.UTF_8).substring(1)).toList());
    }

    /** Adds a prefix. Only the root's leader calls this, so a lock in this process prevents a lost update. */
    public static synchronized void add(ContainerDocuments documents, ContainerRef bucket, String prefix)
            throws ObjectStoreException {
        List<String> known = in(documents.documents(bucket)).prefixes;
        if (known.stream().noneMatch(prefix::startsWith)) {
            documents.setDocument(bucket, KIND, Optional.of(Stream.concat(known.stream(), Stream.of(prefix))
                    .map(each -> URLEncoder.encode("/" + each, StandardCharsets.UTF_8))
                    .collect(Collectors.joining("\n"))));
        }
    }

    /** Returns whether a folder may have further files on a share. */
    public boolean overlaps(String folder) {
        return prefixes.stream().anyMatch(prefix -> folder.startsWith(prefix) || prefix.startsWith(folder));
    }
}

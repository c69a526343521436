package io.spillway.gateway.swift.container;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import io.spillway.cluster.api.account.Secret;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Containers;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
/** The metadata of an account or container, stored as a JSON object of its headers. */
public record StoredHeaders(Map<String, String> values) {
    static final String DOCUMENT = "swift";
    /** Each further attempt means that another change has succeeded. */
    static final int MAX_ATTEMPTS = 20;
    /** Precedes the header of a temporary URL key, in the entry that says who set it. */
    private static final String SETTER = "set-by:";
    private static final Pattern URL_KEY = Pattern.compile("x-(account|container)-meta-temp-url-key(-2)?");

    /** A key for temporary URLs, which have the permissions of the principal that set it. */
    public record UrlKey(Secret secret, String setter) {}

    public static StoredHeaders of(SwiftDirectory directory, AccountName account) throws ObjectStoreException {
        return new StoredHeaders(directory.accountMetadata(account).map(Json::fields).orElse(Map.of()));
    }

    public static StoredHeaders of(Containers store, ContainerName bucket) throws ObjectStoreException {
        return of(store.configuration(bucket).documents());
    }

    static StoredHeaders of(Map<String, String> documents) {
        String document = documents.get(DOCUMENT);
        return new StoredHeaders(document == null ? Map.of() : Json.fields(document));
    }

    /** Returns an empty string for an absent header. */
    public String get(String header) {
        return values.getOrDefault(header, "");
    }

    public List<UrlKey> urlKeys() {
        return values.keySet().stream().filter(URL_KEY.asMatchPredicate())
                .map(name -> new UrlKey(new Secret(get(name)), get(SETTER + name))).toList();
    }

    StoredHeaders with(SwiftCall call, Map<String, String> changes, String prefix) throws SwiftException {
        Map<String, String> all = new TreeMap<>(changes);
        changes.forEach((name, value) -> {
            if (URL_KEY.matcher(name).matches()) {
                all.put(SETTER + name, value.isEmpty() ? "" : call.caller().accessKeyId());
            }
        });
        return new StoredHeaders(Metadata.merge(values, all, prefix));
    }

    /** Only owners see ACLs, and keys that others have set. */
    Map<String, String> shownTo(SwiftCall call) {
        Map<String, String> shown = new TreeMap<>();
        values.forEach((name, value) -> {
            boolean privileged = URL_KEY.matcher(name).matches() || name.equals(ContainerAcls.READ)
                    || name.equals(ContainerAcls.WRITE);
            if (!name.startsWith(SETTER)
                    && (!privileged || call.isOwner() || get(SETTER + name).equals(call.caller().accessKeyId()))) {
                shown.put(name, Metadata.encodeHeaderValue(value));
            }
        });
        return shown;
    }
}

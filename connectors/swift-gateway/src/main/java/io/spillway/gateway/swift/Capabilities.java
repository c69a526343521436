package io.spillway.gateway.swift;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectWriter;
import io.spillway.gateway.s3.http.GatewayLimits;
import io.spillway.gateway.s3.operation.S3Response;
import io.spillway.gateway.swift.auth.TemporaryUrls;
import io.spillway.gateway.swift.container.ContainerOperations;
import io.spillway.gateway.swift.container.ListingPage;
import io.spillway.gateway.swift.object.BulkDeletes;
import io.spillway.gateway.swift.object.StaticManifests;
import io.spillway.gateway.swift.request.Format;
import io.spillway.gateway.swift.request.Json;
import io.spillway.gateway.swift.request.Metadata;
import io.spillway.gateway.swift.request.SwiftCall;
import io.spillway.gateway.swift.request.SwiftException;
import io.spillway.gateway.swift.request.SwiftPath;
/** What {@code /info} advertises, and the features that are refused because ignoring them would mislead. */
final class Capabilities {
    private static final List<String> UNSUPPORTED_HEADERS = List.of("x-symlink-target", "x-container-sync-to",
            "x-account-access-control",
            "x-account-meta-quota-bytes", "x-container-meta-quota-bytes", "x-container-meta-quota-count");

    private Capabilities() {}

    static S3Response info() {
        ObjectNode info = Json.object();
        info.putObject("swift").put("max_file_size", ObjectWriter.MAX_PUT_BYTES)
                .put("max_meta_name_length", Metadata.MAX_NAME)
                .put("max_meta_value_length", Metadata.MAX_VALUE).put("max_meta_count", Metadata.MAX_COUNT)
                .put("max_meta_overall_size", Metadata.MAX_TOTAL)
                .put("max_header_size", GatewayLimits.MAX_HEADER_BYTES / 2)
                .put("max_object_name_length", ObjectKey.MAX_BYTES)
                .put("max_container_name_length", SwiftPath.MAX_CONTAINER_BYTES)
                .put("max_account_name_length", SwiftPath.MAX_CONTAINER_BYTES)
                .put("container_listing_limit", ListingPage.MAX_LIMIT)
                .put("account_listing_limit", ListingPage.MAX_LIMIT)
                .put("extra_header_count", 0).put("strict_cors_mode", true).put("account_autocreate", true)
                .put("allow_account_management", false)
                .putArray("policies").addObject().put("name", ContainerOperations.POLICY)
                .put("aliases", ContainerOperations.POLICY).put("default", true);
        info.putObject("slo").put("max_manifest_segments", StaticManifests.MAX_SEGMENTS)
                .put("max_manifest_size", StaticManifests.MAX_BYTES).put("min_segment_size", 1);
        info.putObject("dlo");
        info.putObject("bulk_delete").put("max_deletes_per_request", BulkDeletes.MAX_DELETES).put("max_failed_deletes",
                BulkDeletes.MAX_DELETES);
        info.putObject("tempurl").putPOJO("methods", TemporaryUrls.METHODS).putPOJO("allowed_digests",
                List.of("sha1", "sha256", "sha512"));
        info.putObject("object_versioning");
        info.putObject("versioned_writes").putPOJO("allowed_flags",
                List.of(ContainerOperations.VERSIONS_LOCATION, ContainerOperations.HISTORY_LOCATION));
        return Format.JSON.response(200, Map.of(), info.toString());
    }

    static void requireSupported(SwiftCall call) throws SwiftException {
        for (String header : UNSUPPORTED_HEADERS) {
            if (call.header(header).filter(value -> !value.equals("{}")).isPresent()) {
                throw unsupported(header);
            }
        }
        if (call.head().query().has("extract-archive")) {
            throw unsupported("extract-archive");
        }
    }

    /** Uses status 400, because Swift clients retry a 501. */
    private static SwiftException unsupported(String feature) {
        return new SwiftException(400, feature + " is not supported; /info lists the features that are");
    }
}

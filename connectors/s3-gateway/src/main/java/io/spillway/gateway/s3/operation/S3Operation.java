package io.spillway.gateway.s3.operation;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.RequestHead;
import io.spillway.gateway.s3.request.ResourcePath;

/**
 * The supported S3 operations, with the query parameters and headers that each accepts. A request is routed to the
 * first operation whose method, level and required parameters match, so specific operations come first.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets come from Set.of and Set.copyOf
public enum S3Operation {
    LIST_BUCKETS("GET", Level.SERVICE, "", "prefix max-buckets continuation-token bucket-region", ""), //

    GET_BUCKET_POLICY("GET", Level.BUCKET, "policy", "", ""), //

    PUT_BUCKET_POLICY("PUT", Level.BUCKET, "policy", "", ParameterGroups.BODY
            + "x-amz-confirm-remove-self-bucket-access"),
    DELETE_BUCKET_POLICY("DELETE", Level.BUCKET, "policy", "",
            ""), //
    GET_PUBLIC_ACCESS_BLOCK("GET", Level.BUCKET, "publicAccessBlock", "", ""), //
    PUT_PUBLIC_ACCESS_BLOCK("PUT", Level.BUCKET, "publicAccessBlock", "", ParameterGroups.BODY), //
    DELETE_PUBLIC_ACCESS_BLOCK("DELETE", Level.BUCKET, "publicAccessBlock", "", ""), //
    GET_BUCKET_OWNERSHIP_CONTROLS("GET", Level.BUCKET, "ownershipControls", "", ""), //
    PUT_BUCKET_OWNERSHIP_CONTROLS("PUT", Level.BUCKET, "ownershipControls", "", ParameterGroups.BODY), //
    DELETE_BUCKET_OWNERSHIP_CONTROLS("DELETE", Level.BUCKET, "ownershipControls", "", ""), //
    GET_BUCKET_POLICY_STATUS("GET", Level.BUCKET, "policyStatus", "", ""), //
    GET_BUCKET_ACL("GET", Level.BUCKET, "acl", "", ""), //
    PUT_BUCKET_ACL("PUT", Level.BUCKET, "acl", "", ParameterGroups.BODY + ParameterGroups.ACL), //
    GET_OBJECT_ACL("GET", Level.KEY, "acl", "versionId", ""), //
    PUT_OBJECT_ACL("PUT", Level.KEY, "acl", "versionId", ParameterGroups.BODY + ParameterGroups.ACL), //
    GET_BUCKET_LOCATION("GET", Level.BUCKET, "location", "", ""), //
    GET_BUCKET_CAPACITY("GET", Level.BUCKET, "capacity", "", ""), //
    GET_BUCKET_VERSIONING("GET", Level.BUCKET, "versioning", "", ""), //
    GET_OBJECT_LOCK_CONFIGURATION("GET", Level.BUCKET, "object-lock", "", ""), //
    GET_BUCKET_NOTIFICATION_CONFIGURATION("GET", Level.BUCKET, "notification", "", ""), //
    GET_BUCKET_ENCRYPTION("GET", Level.BUCKET, "encryption", "", ""), //
    GET_BUCKET_TAGGING("GET", Level.BUCKET, "tagging", "", ""), //
    GET_BUCKET_LIFECYCLE_CONFIGURATION("GET", Level.BUCKET, "lifecycle", "withUpdatedAt", ""), //
    GET_BUCKET_CORS("GET", Level.BUCKET, "cors", "", ""), //
    GET_BUCKET_WEBSITE("GET", Level.BUCKET, "website", "", ""), //
    GET_BUCKET_REPLICATION("GET", Level.BUCKET, "replication", "", ""), //
    GET_BUCKET_INVENTORY_CONFIGURATION("GET", Level.BUCKET, "inventory id", "", ""), //
    GET_BUCKET_LOGGING("GET", Level.BUCKET, "logging", "", ""), //
    GET_BUCKET_REQUEST_PAYMENT("GET", Level.BUCKET, "requestPayment", "", ""), //
    PUT_BUCKET_CORS("PUT", Level.BUCKET, "cors", "", ParameterGroups.BODY), //
    PUT_BUCKET_WEBSITE("PUT", Level.BUCKET, "website", "", ParameterGroups.BODY), //
    PUT_BUCKET_REPLICATION("PUT", Level.BUCKET, "replication", "", ParameterGroups.BODY), //
    PUT_BUCKET_INVENTORY_CONFIGURATION("PUT", Level.BUCKET, "inventory id", "", ParameterGroups.BODY), //
    PUT_BUCKET_LOGGING("PUT", Level.BUCKET, "logging", "", ParameterGroups.BODY), //
    PUT_BUCKET_REQUEST_PAYMENT("PUT", Level.BUCKET, "requestPayment", "", ParameterGroups.BODY), //
    DELETE_BUCKET_CORS("DELETE", Level.BUCKET, "cors", "", ""), //
    DELETE_BUCKET_WEBSITE("DELETE", Level.BUCKET, "website", "", ""), //
    DELETE_BUCKET_REPLICATION("DELETE", Level.BUCKET, "replication", "", ""), //
    DELETE_BUCKET_INVENTORY_CONFIGURATION("DELETE", Level.BUCKET, "inventory id", "", ""), //
    LIST_BUCKET_INVENTORY_CONFIGURATIONS("GET", Level.BUCKET, "inventory", "", ""), //
    GET_BUCKET_ACCELERATE_CONFIGURATION("GET", Level.BUCKET, "accelerate", "", ""), //
    GET_BUCKET_ANALYTICS_CONFIGURATION("GET", Level.BUCKET, "analytics", "id", ""), //
    GET_BUCKET_METRICS_CONFIGURATION("GET", Level.BUCKET, "metrics", "id", ""), //
    GET_BUCKET_INTELLIGENT_TIERING_CONFIGURATION("GET", Level.BUCKET, "intelligent-tiering", "id", ""), //
    LIST_MULTIPART_UPLOADS("GET", Level.BUCKET, "uploads", ParameterGroups.LIST_UPLOADS, ""), //
    LIST_OBJECT_VERSIONS("GET", Level.BUCKET, "versions",

            ParameterGroups.LIST + "key-marker version-id-marker " + ParameterGroups.MINIO_LIST,
            ParameterGroups.LIST_HEADERS),
    LIST_OBJECTS_V2("GET", Level.BUCKET, "list-type",
            ParameterGroups.LIST + "continuation-token start-after fetch-owner spillway-metadata "
                    + ParameterGroups.MINIO_LIST,
            ParameterGroups.LIST_HEADERS), //
    LIST_OBJECTS("GET", Level.BUCKET, "", ParameterGroups.LIST + "marker fetch-owner", ParameterGroups.LIST_HEADERS), //
    HEAD_BUCKET("HEAD", Level.BUCKET, "", "", ""), //
    PUT_BUCKET_VERSIONING("PUT", Level.BUCKET, "versioning", "", ParameterGroups.BODY), //
    PUT_OBJECT_LOCK_CONFIGURATION("PUT", Level.BUCKET, "object-lock", "",
            ParameterGroups.BODY + "x-amz-bucket-object-lock-token"), //
    PUT_BUCKET_NOTIFICATION_CONFIGURATION("PUT", Level.BUCKET, "notification", "",
            ParameterGroups.BODY + "x-amz-skip-destination-validation"), //
    PUT_BUCKET_ENCRYPTION("PUT", Level.BUCKET, "encryption", "", ParameterGroups.BODY), //
    PUT_BUCKET_TAGGING("PUT", Level.BUCKET, "tagging", "", ParameterGroups.BODY), //
    PUT_BUCKET_LIFECYCLE_CONFIGURATION("PUT", Level.BUCKET, "lifecycle", "", ParameterGroups.BODY
            + "x-amz-transition-default-minimum-object-size"), //
    CREATE_BUCKET("PUT", Level.BUCKET, "", "", ParameterGroups.BODY + ParameterGroups.NEW_BUCKET), //
    DELETE_BUCKET_TAGGING("DELETE", Level.BUCKET, "tagging", "", ""), //
    DELETE_BUCKET_ENCRYPTION("DELETE", Level.BUCKET, "encryption", "", ""), //
    DELETE_BUCKET_LIFECYCLE("DELETE", Level.BUCKET, "lifecycle", "", ""), //
    DELETE_BUCKET("DELETE", Level.BUCKET, "", "", ""), //
    DELETE_OBJECTS("POST", Level.BUCKET, "delete", "", ParameterGroups.BODY + ParameterGroups.DELETE), //

    POST_OBJECT("POST", Level.BUCKET, "", "", ParameterGroups.BODY), //
    PREFLIGHT("OPTIONS", Level.UNROUTED, "", "", ""), //
    WEBSITE("GET", Level.UNROUTED, "", "", ""), //
    LIST_PARTS("GET", Level.KEY, "uploadId", "max-parts part-number-marker encoding-type", ParameterGroups.SSE_C), //
    GET_OBJECT_RETENTION("GET", Level.KEY, "retention", "versionId", ""), //
    GET_OBJECT_LEGAL_HOLD("GET", Level.KEY, "legal-hold", "versionId", ""), //
    GET_OBJECT_TAGGING("GET", Level.KEY, "tagging", "versionId", ""), //
    GET_OBJECT_ATTRIBUTES("GET", Level.KEY, "attributes", "versionId", ParameterGroups.DESCRIBE), //
    GET_OBJECT("GET", Level.KEY, "", ParameterGroups.OVERRIDES + "partNumber versionId", ParameterGroups.READ), //
    HEAD_OBJECT("HEAD", Level.KEY, "", ParameterGroups.OVERRIDES + "partNumber versionId", ParameterGroups.READ), //
    PUT_OBJECT_RETENTION("PUT", Level.KEY, "retention", "versionId", ParameterGroups.BODY + ParameterGroups.BYPASS), //
    PUT_OBJECT_LEGAL_HOLD("PUT", Level.KEY, "legal-hold", "versionId", ParameterGroups.BODY), //
    PUT_OBJECT_TAGGING("PUT", Level.KEY, "tagging", "versionId", ParameterGroups.BODY), //
    RENAME_OBJECT("PUT", Level.KEY, "renameObject", "", ParameterGroups.RENAME + ParameterGroups.WRITE_CONDITIONS), //
    RENAME_PREFIX("PUT", Level.KEY, "renamePrefix", "", "x-amz-rename-source if-none-match"), //
    UPDATE_METADATA("PUT", Level.KEY, "updateMetadata", "",
            "x-amz-meta- x-amz-metadata-directive x-spillway-remove-meta if-match"), //
    UPLOAD_PART_COPY("PUT", Level.KEY, ParameterGroups.COPY_SOURCE + " uploadId partNumber", "",
            ParameterGroups.PART_COPY + ParameterGroups.REPEATED_UPLOAD_HEADERS + ParameterGroups.NEW_UPLOAD), //

    UPLOAD_PART("PUT", Level.KEY, "uploadId partNumber", "", ParameterGroups.BODY
            + ParameterGroups.REPEATED_UPLOAD_HEADERS + ParameterGroups.NEW_UPLOAD),
    COPY_OBJECT("PUT", Level.KEY,
            ParameterGroups.COPY_SOURCE, "",

            ParameterGroups.COPY + ParameterGroups.ATTRIBUTES + ParameterGroups.WRITE_CONDITIONS
                    + " x-spillway-delete-source"),

    PUT_OBJECT("PUT", Level.KEY, "", "", ParameterGroups.BODY + ParameterGroups.ATTRIBUTES
            + ParameterGroups.WRITE_CONDITIONS + ParameterGroups.NEW_UPLOAD),
    RESTORE_OBJECT("POST", Level.KEY,
            "restore", "versionId", ParameterGroups.BODY), //

    CREATE_MULTIPART_UPLOAD("POST", Level.KEY, "uploads", "",
            ParameterGroups.ATTRIBUTES + ParameterGroups.NEW_UPLOAD),
    COMPLETE_MULTIPART_UPLOAD("POST", Level.KEY,
            "uploadId", "",

            ParameterGroups.BODY + ParameterGroups.WRITE_CONDITIONS + ParameterGroups.COMPLETION_HEADERS
                    + ParameterGroups.REPEATED_UPLOAD_HEADERS
                    + ParameterGroups.NEW_UPLOAD),
    ABORT_MULTIPART_UPLOAD("DELETE", Level.KEY, "uploadId", "",
            ""), //
    DELETE_OBJECT_TAGGING("DELETE", Level.KEY, "tagging", "versionId", ""), //
    DELETE_OBJECT("DELETE", Level.KEY, "", "versionId", "if-match " + ParameterGroups.DELETE);

    /** Classifies the resource that a request path names. */
    private enum Level {
        SERVICE,
        BUCKET,
        KEY,
        /** The method or host selects the operation, whatever the path. */
        UNROUTED
    }

    /** Groups of query parameters and headers that operations take, each name followed by a space. */
    private static final class ParameterGroups {
        /**
         * Accepted on every operation, because clients send them by default. {@code x-id}, {@code x-amz-te} and
         * {@code x-amz-api-version} have no effect. A checksum is verified on every request, even with an empty body.
         * The others belong to the signature or describe the client.
         */
        static final Set<String> COMMON = splitNames("x-id X-Amz-Algorithm X-Amz-Credential X-Amz-Date X-Amz-Expires"
                + " X-Amz-SignedHeaders X-Amz-Signature X-Amz-Content-Sha256 X-Amz-Security-Token"
                + " AWSAccessKeyId Signature Expires"
                + " x-amz-date x-amz-content-sha256 x-amz-user-agent x-amz-security-token x-amz-te x-amz-api-version"
                + " x-amz-sdk-checksum-algorithm x-amz-checksum-crc32 x-amz-checksum-crc32c x-amz-checksum-crc64nvme"
                + " x-amz-checksum-sha1 x-amz-checksum-sha256 x-amz-checksum-sha512 x-amz-checksum-md5"
                + " x-amz-checksum-xxhash64 x-amz-checksum-xxhash3 x-amz-checksum-xxhash128"
                + " x-amz-checksum-mode x-amz-request-payer x-amz-expected-bucket-owner");
        /** Maps the parameter of each unsupported operation to the suffix of its name. */
        static final Map<String, String> UNSUPPORTED = Map.ofEntries(Map.entry("accelerate", "AccelerateConfiguration"),
                Map.entry("analytics", "AnalyticsConfiguration"),

                Map.entry("intelligent-tiering", "IntelligentTieringConfiguration"),
                Map.entry("metrics", "MetricsConfiguration"), Map.entry("torrent", "Torrent"));
        /** Prefixes of S3's headers that no operation here takes, and of the families that Amazon keeps extending. */
        static final Set<String> RESERVED_PREFIXES = splitNames(
                "x-amz-bucket- x-amz-checksum- x-amz-copy-source x-amz-create-session-"
                        + " x-amz-grant- x-amz-if- x-amz-mfa x-amz-object- x-amz-rename- x-amz-server-side-encryption"
                        + " x-amz-write-");
        static final String LIST = "prefix delimiter max-keys encoding-type ";
        static final String SSE_C = "x-amz-server-side-encryption-customer-algorithm"
                + " x-amz-server-side-encryption-customer-key"
                + " x-amz-server-side-encryption-customer-key-md5 ";
        static final String SSE = SSE_C + "x-amz-server-side-encryption x-amz-server-side-encryption-aws-kms-key-id"
                + " x-amz-server-side-encryption-context x-amz-server-side-encryption-bucket-key-enabled ";
        static final String LIST_HEADERS = "x-amz-optional-object-attributes ";
        /** MinIO's clients request metadata in listings, and cope when it is ignored, as S3 does. */
        static final String MINIO_LIST = "metadata ";
        /** Upload attributes that some clients repeat on parts and completion, where S3 ignores them. */
        static final String REPEATED_UPLOAD_HEADERS = SSE + "x-amz-meta- x-amz-acl x-amz-storage-class x-amz-tagging ";
        static final String LIST_UPLOADS = "prefix delimiter encoding-type key-marker upload-id-marker max-uploads ";
        static final String OVERRIDES = "response-content-type response-content-language response-expires"
                + " response-cache-control response-content-disposition response-content-encoding ";
        /** The headers of an operation that reads the body. */
        static final String BODY = "x-amz-decoded-content-length x-amz-trailer ";
        static final String ACL = "x-amz-acl x-amz-grant-read x-amz-grant-write x-amz-grant-read-acp"
                + " x-amz-grant-write-acp x-amz-grant-full-control ";
        /** The headers that set a new object's attributes. */
        static final String ATTRIBUTES = SSE + ACL
                + "x-amz-meta- x-amz-website-redirect-location x-amz-object-lock-mode"
                + " x-amz-object-lock-retain-until-date x-amz-object-lock-legal-hold x-amz-tagging x-amz-storage-class"
                + " x-spillway-storage-policy ";
        static final String BYPASS = "x-amz-bypass-governance-retention ";
        static final String DELETE = BYPASS + "x-spillway-if-versioned ";
        static final String NEW_BUCKET = ACL + "x-amz-object-ownership x-amz-bucket-object-lock-enabled"
                + " x-amz-bucket-namespace x-spillway-storage-policy ";
        static final String NEW_UPLOAD = "x-amz-checksum-algorithm x-amz-checksum-type x-amz-metadata-directive"
                + " x-amz-tagging-directive x-amz-object-annotation-directive ";
        /** The headers that declare a completed upload's checksum type and size. */
        static final String COMPLETION_HEADERS = "x-amz-checksum-type x-amz-mp-object-size ";
        static final String WRITE_CONDITIONS = "if-match if-none-match ";
        static final String READ = SSE + "if-match if-none-match if-modified-since if-unmodified-since if-range range ";
        static final String DESCRIBE = SSE + "x-amz-object-attributes x-amz-max-parts x-amz-part-number-marker ";
        static final String RENAME = "x-amz-rename-source x-amz-client-token if-modified-since if-unmodified-since"
                + " x-amz-rename-source-if-match x-amz-rename-source-if-none-match"
                + " x-amz-rename-source-if-modified-since x-amz-rename-source-if-unmodified-since ";

        static final String COPY_SOURCE = "x-amz-copy-source";
        static final String SOURCE_CONDITIONS = "x-amz-copy-source-if-match x-amz-copy-source-if-none-match"
                + " x-amz-copy-source-if-modified-since x-amz-copy-source-if-unmodified-since"
                + " x-amz-source-expected-bucket-owner x-amz-copy-source-server-side-encryption-customer- ";
        static final String PART_COPY = SOURCE_CONDITIONS + "x-amz-copy-source-range ";
        static final String COPY = SOURCE_CONDITIONS + "x-amz-metadata-directive x-amz-tagging-directive"
                + " x-amz-checksum-algorithm x-amz-object-annotation-directive ";

        static Set<String> splitNames(String text) {
            return Arrays.stream(text.split(" ", -1)).filter(name -> !name.isEmpty())
                    .collect(Collectors.toUnmodifiableSet());
        }
    }

    private final String method;
    private final Level level;
    private final Set<String> required;
    private final Set<String> query;
    private final Set<String> headers;
    private final String title;

    /**
     * @param required the query parameters, or one header, that select the operation at its level
     * @param query the optional query parameters
     * @param headers the accepted {@code x-amz-}, {@code x-spillway-}, {@code if-} and {@code range} headers; a name
     *     that ends in a dash is a prefix
     */
    S3Operation(String method, Level level, String required, String query, String headers) {
        this.method = method;
        this.level = level;
        this.required = ParameterGroups.splitNames(required);
        this.query = ParameterGroups.splitNames(query);
        this.headers = ParameterGroups.splitNames(headers);
        this.title = Arrays.stream(name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT)).collect(Collectors.joining());
    }

    /** The operation that a request asks for. */
    public static S3Operation of(RequestHead head, ResourcePath path) throws S3Exception {
        Level level = switch (path) {
            case ResourcePath.Service _ -> Level.SERVICE;
            case ResourcePath.Bucket _ -> Level.BUCKET;
            case ResourcePath.Key _ -> Level.KEY;
        };
        if (level != Level.SERVICE && head.method().equals(PREFLIGHT.method)) {
            return PREFLIGHT;
        }
        for (S3Operation operation : values()) {
            if (operation.level == level && operation.method.equals(head.method()) && operation.hasRequired(head)) {
                return operation;
            }
        }
        throw head.query().has("select")
                ? S3Exception.notImplemented("SelectObjectContent")
                : new S3Exception(S3ErrorCode.METHOD_NOT_ALLOWED,
                        "The specified method is not allowed against this resource.")
                        .withDetail("Method", head.method());
    }

    /** Rejects a request with parameters or headers that the operation does not support. */
    public void requireSupportedParameters(RequestHead head, boolean anonymous) throws S3Exception {
        // Links to public objects carry cache busters and tracking parameters, and a form's redirect adds its own.
        boolean link = anonymous && (this == GET_OBJECT || this == HEAD_OBJECT || this == LIST_OBJECTS);
        for (String name : head.query().names()) {
            if (!required.contains(name) && !query.contains(name) && !ParameterGroups.COMMON.contains(name)
                    && !isLogOnlyParameter(name)) {
                if (ParameterGroups.UNSUPPORTED.containsKey(name) && level != Level.SERVICE) {
                    throw S3Exception.notImplemented(unsupportedOperationName(name)).withDetail("ArgumentName", name);
                }
                if (!link || affectsBehaviour(name.toLowerCase(Locale.ROOT))) {
                    throw unexpectedParameterError(name).withDetail("ArgumentName", name);
                }
            }
        }
        for (String name : head.headers().names()) {
            if (affectsBehaviour(name) && !acceptsHeader(name) && !isUndefined(name)) {
                throw S3Exception.notImplemented("The header " + name + " of " + this).withDetail("Header", name);
            }
        }
    }

    private S3Exception unexpectedParameterError(String parameter) {
        if (this == PUT_OBJECT && parameter.equals("partNumber")) {
            return new S3Exception(S3ErrorCode.INVALID_ARGUMENT, "A part needs an uploadId beside its partNumber");
        }
        if (this == PUT_OBJECT && parameter.equals("uploadId")) {
            return new S3Exception(S3ErrorCode.METHOD_NOT_ALLOWED, "A part needs a partNumber beside its uploadId");
        }
        return this == GET_OBJECT && (parameter.equals("uploads") || parameter.equals("versions"))
                ? S3Exception.invalidRequest("?" + parameter + " lists a bucket; give the key as the prefix")
                : S3Exception.notImplemented("The query parameter " + parameter + " of " + this);
    }

    /** S3 ignores query parameters that begin with {@code x-}, so that clients can mark requests for the access log. */
    private static boolean isLogOnlyParameter(String parameter) {
        return parameter.startsWith("x-") && !affectsBehaviour(parameter.toLowerCase(Locale.ROOT));
    }

    /** Returns S3's name for an unsupported operation. */
    private String unsupportedOperationName(String parameter) {
        String verb = method.charAt(0) + method.substring(1).toLowerCase(Locale.ROOT);
        String owner = level == Level.BUCKET ? "Bucket" : "Object";
        return verb + owner + ParameterGroups.UNSUPPORTED.get(parameter);
    }

    /** The query parameters, or the header, that select it. */
    public Set<String> selectors() {
        return required;
    }

    /** The operation whose headers and permissions apply: a form is a PutObject, and a website's page a GetObject. */
    public S3Operation actsAs() {
        return this == POST_OBJECT ? PUT_OBJECT : this == WEBSITE ? GET_OBJECT : this;
    }

    public String method() {
        return method;
    }

    /** Returns whether the operation uses the request body, which is otherwise discarded. */
    public boolean readsBody() {
        return headers.contains("x-amz-trailer");
    }

    /** Returns whether the operation may process gigabytes before it can respond. */
    public boolean isLongRunning() {
        return this == COPY_OBJECT || this == UPLOAD_PART_COPY || this == COMPLETE_MULTIPART_UPLOAD;
    }

    /** Returns S3's name, such as {@code PutObject}. */
    @Override
    public String toString() {
        return title;
    }

    private boolean hasRequired(RequestHead head) {
        for (String part : required) {
            if (!(part.equals(ParameterGroups.COPY_SOURCE) ? head.headers().has(part) : head.query().has(part))) {
                return false;
            }
        }
        return true;
    }

    private static boolean affectsBehaviour(String header) {
        return header.startsWith("x-amz-") || header.startsWith("x-spillway-") || header.startsWith("if-")
                || header.equals("range");
    }

    /** Proxies and tools add headers that mean nothing to S3. One that does must not be dropped silently. */
    private static boolean isUndefined(String header) {
        return header.startsWith("x-amz-") && ParameterGroups.RESERVED_PREFIXES.stream().noneMatch(header::startsWith)
                && Arrays.stream(values()).noneMatch(operation -> operation.acceptsHeader(header));
    }

    private boolean acceptsHeader(String name) {
        return required.contains(name) || headers.contains(name) || ParameterGroups.COMMON.contains(name)
                || headers.stream().anyMatch(prefix -> prefix.endsWith("-") && name.startsWith(prefix));
    }
}

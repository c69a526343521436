package io.spillway.gateway.s3.report;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.gateway.s3.request.PercentCoding;
import io.spillway.gateway.s3.request.RequestHead;

/** Formats a request as a line of Amazon's server access log. Unknown fields are dashes. */
final class AccessLogRecord {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("'['dd/MMM/uuuu:HH:mm:ss Z']'", Locale.US)
            .withZone(ZoneOffset.UTC);
    /** These parameters would let a reader of the log replay a presigned URL, pose as an operator, or learn a customer's key. */
    private static final Pattern SECRET = Pattern
            .compile("(?i)(signature|temp_url_sig|security-token|customer-key|x-operator)=[^&]*");
    private static final Pattern UNSAFE = Pattern.compile("[^ -~]|[\"\\\\]");
    private static final String NONE = "-";

    private AccessLogRecord() {}

    static String format(RequestObserver.Request request, AccountName owner, Instant received) {
        RequestHead head = request.head().orElseThrow();
        String query = SECRET.matcher(head.query().canonical("")).replaceAll("$1=XXXX");
        Optional<String> requester = request.caller().map(Principal.AccountPrincipal::accessKeyId);
        boolean header = head.headers().has("authorization");
        return String.join(" ", owner.value(), request.bucket().orElseThrow().localName(), TIME.format(received),
                request.client().getHostAddress(), requester.orElse(NONE), request.id(),
                operationName(request.operation().orElseThrow(), head.method()),
                request.key().map(key -> PercentCoding.encodeKey(key.value())).orElse(NONE),
                quoteField(head.method() + " " + head.canonicalPath() + (query.isEmpty() ? "" : "?" + query)
                        + " HTTP/1.1"),
                Integer.toString(request.status()), request.failure().map(RequestObserver.Failure::code).orElse(NONE),
                request.sent() == 0 ? NONE : Long.toString(request.sent()), NONE,
                Long.toString(request.duration().toMillis()), NONE,
                quoteField(SECRET.matcher(head.headers().get("referer").orElse(NONE)).replaceAll("$1=XXXX")),
                quoteField(head.headers().get("user-agent").orElse(NONE)),
                formatUnquotedField(head.query().get("versionId")), NONE,
                header || head.query().has("X-Amz-Signature")
                        ? "SigV4"
                        : head.query().has("Signature") ? "SigV2" : NONE,
                NONE, header ? "AuthHeader" : requester.isPresent() && !query.isEmpty() ? "QueryString" : NONE,
                formatUnquotedField(head.headers().get("host")), NONE, NONE, NONE) + "\n";
    }

    private static String operationName(S3Operation operation, String method) {
        return switch (operation) {
            case WEBSITE -> "WEBSITE." + method + ".OBJECT";
            case COPY_OBJECT -> "REST.COPY.OBJECT";
            case UPLOAD_PART_COPY -> "REST.COPY.PART";
            case UPLOAD_PART -> "REST.PUT.PART";
            case DELETE_OBJECTS -> "REST.POST.MULTI_OBJECT_DELETE";
            case LIST_OBJECTS, LIST_OBJECTS_V2 -> "REST.GET.BUCKET";
            case LIST_OBJECT_VERSIONS -> "REST.GET.BUCKETVERSIONS";
            case CREATE_MULTIPART_UPLOAD, LIST_MULTIPART_UPLOADS -> "REST." + method + ".UPLOADS";
            case COMPLETE_MULTIPART_UPLOAD, ABORT_MULTIPART_UPLOAD, LIST_PARTS -> "REST." + method + ".UPLOAD";
            case RENAME_OBJECT -> "REST.RENAME.OBJECT";
            case RENAME_PREFIX -> "REST.RENAME.PREFIX";
            case RESTORE_OBJECT -> "REST.POST.RESTORE";
            default -> "REST." + method + "." + operation.name().replaceAll("^[A-Z]+_(BUCKET_)?|_CONFIGURATION$", "");
        };
    }

    private static String quoteField(String text) {
        return '"' + escapeUnsafeCharacters(text) + '"';
    }

    private static String formatUnquotedField(Optional<String> text) {
        return text.filter(value -> !value.isEmpty()).map(value -> escapeUnsafeCharacters(value).replace(" ", "%20"))
                .orElse(NONE);
    }

    private static String escapeUnsafeCharacters(String text) {
        return UNSAFE.matcher(text).replaceAll(match -> PercentCoding.encode(match.group()));
    }
}

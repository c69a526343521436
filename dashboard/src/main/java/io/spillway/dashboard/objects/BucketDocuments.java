package io.spillway.dashboard.objects;

import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.admin.S3Answer;

import static io.spillway.admin.S3Answer.element;

/** Turns the settings forms into S3 documents. The gateway validates them. */
final class BucketDocuments {
    private BucketDocuments() {}

    static String versioningXml(String status) {
        return wrapInElement("VersioningConfiguration", element("Status", status));
    }

    /**
     * The document to store; empty to delete it.
     *
     * @param current the stored document, whose other rules are kept
     */
    static String of(String kind, UnaryOperator<String> field, S3Answer current) {
        return switch (kind) {
            case "versioning" -> versioningXml(field.apply("status"));
            case "object-lock" ->
                wrapInElement("ObjectLockConfiguration",
                        element("ObjectLockEnabled", "Enabled") + retentionRuleXml(field));
            case "publicAccessBlock" -> field.apply("block").equals("no") ? "" : blockAll();
            case "encryption" -> encryptionXml(field, current);
            case "lifecycle" -> append("LifecycleConfiguration", current, lifecycleRule(field));
            case "cors" -> append("CORSConfiguration", current, corsRule(field));
            default -> current.body();
        };
    }

    private static String blockAll() {
        return wrapInElement("PublicAccessBlockConfiguration",
                Stream.of("BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets")
                        .map(name -> element(name, "true")).collect(Collectors.joining()));
    }

    private static String retentionRuleXml(UnaryOperator<String> field) {
        return field.apply("mode").isEmpty()
                ? ""
                : wrapInElement("Rule", wrapInElement("DefaultRetention", element("Mode", field.apply("mode"))
                        + element(field.apply("unit").equals("Years") ? "Years" : "Days", field.apply("period"))));
    }

    private static String encryptionXml(UnaryOperator<String> field, S3Answer current) {
        String algorithm = field.apply("algorithm");
        String key = algorithm.startsWith("aws:kms") && !field.apply("kmsKey").isEmpty()
                ? element("KMSMasterKeyID", field.apply("kmsKey"))
                : "";
        String rule = (algorithm.isEmpty()
                ? ""
                : wrapInElement("ApplyServerSideEncryptionByDefault", element("SSEAlgorithm", algorithm) + key)
                        + element(
                                "BucketKeyEnabled", Boolean.toString(current.text("BucketKeyEnabled").equals("true"))))
                + (current.text("EncryptionType").isEmpty()
                        ? ""
                        : wrapInElement("BlockedEncryptionTypes",
                                element("EncryptionType", current.text("EncryptionType"))));
        return rule.isEmpty() ? "" : wrapInElement("ServerSideEncryptionConfiguration", wrapInElement("Rule", rule));
    }

    private static String lifecycleRule(UnaryOperator<String> field) {
        String days = field.apply("days");
        String action = switch (field.apply("action")) {
            case "expire" -> wrapInElement("Expiration", element("Days", days));
            case "noncurrent" -> wrapInElement("NoncurrentVersionExpiration", element("NoncurrentDays", days));
            case "abort" -> wrapInElement("AbortIncompleteMultipartUpload", element("DaysAfterInitiation", days));
            default ->
                wrapInElement("Transition", element("Days", days) + element("StorageClass", field.apply("class")));
        };
        return wrapInElement("Rule", element("ID", field.apply("rule"))
                + wrapInElement("Filter", element("Prefix", field.apply("prefix"))) + element("Status", "Enabled")
                + action);
    }

    private static String corsRule(UnaryOperator<String> field) {
        return wrapInElement("CORSRule",
                element("AllowedHeader", "*")
                        + Stream.of(field.apply("methods").split(", ")).map(method -> element("AllowedMethod", method))
                                .collect(Collectors.joining())
                        + element("AllowedOrigin", field.apply("origin")) + element("ExposeHeader", "ETag"));
    }

    private static String append(String root, S3Answer current, String rule) {
        String end = "</" + root + ">";
        return current.body().contains(end) ? current.body().replace(end, rule + end) : wrapInElement(root, rule);
    }

    private static String wrapInElement(String name, String children) {
        return "<" + name + ">" + children + "</" + name + ">";
    }
}

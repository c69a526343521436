package io.spillway.policy.access;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds what the author of a misspelt ARN may have meant. */
final class ResourceArns {
    private static final Pattern ARN = Pattern.compile("arn:([^:$]*):([^:$]*):(.*)", Pattern.DOTALL);
    /** A bucket's ARN has no region and no account. S3's other resources, which Spillway lacks, have both. */
    private static final Pattern BEFORE_BUCKET = Pattern.compile("^(?::?(?=[^:*?$][^:/]*(?:/|$))|[^:*?$/]*:[^:*?$/]*:++"
            + "(?!(?:accesspoint|job|storage-lens|storage-lens-group|access-grants|async-request)/))");

    private ResourceArns() {}

    /** Returns the pattern unchanged if its partition, service, region and account can match a resource. */
    static String correct(String pattern) {
        Matcher arn = ARN.matcher(pattern);
        if (!arn.matches()) {
            return pattern;
        }
        String service = arn.group(2);
        return "arn:" + (hasWildcard(arn.group(1)) ? arn.group(1) : "aws") + ":"
                + (hasWildcard(service) || KnownActions.isService(service) ? service : "*") + ":"
                + (service.equals("s3") ? BEFORE_BUCKET.matcher(arn.group(3)).replaceFirst("::") : arn.group(3));
    }

    private static boolean hasWildcard(String field) {
        return field.contains("*") || field.contains("?");
    }
}

package io.spillway.cluster.api.name;

import java.util.regex.Pattern;

import io.spillway.policy.scope.QualifiedName;

/**
 * The name of a container (a bucket), unique in its namespace. The rules are those of S3 buckets: 3 to 63 of
 * {@code a-z 0-9 . -}, first and last a letter or a digit, no two dots together, not written like an IPv4 address.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/userguide/bucketnamingrules.html">Bucket naming rules</a>
 */
public record ContainerName(String value) implements Comparable<ContainerName> {
    private static final Pattern VALID_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final Pattern PREFIX = Pattern.compile(QualifiedName.PREFIX);
    private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");

    public ContainerName {
        if (!isLegalQualified(value)) {
            throw new IllegalArgumentException("bucket name \"" + value
                    + "\" is not legal: use 3 to 63 of a-z 0-9 . - as the bucket naming rules of S3 say");
        }
    }

    /** Whether this is a stored name, in any namespace. */
    public static boolean isLegalQualified(String value) {
        String prefix = QualifiedName.prefix(value);
        return (prefix.isEmpty() || PREFIX.matcher(prefix).matches()) && isLegal(value.substring(prefix.length()));
    }

    /** Whether a client may send this name. It has no prefix, so it cannot select a namespace. */
    public static boolean isLegal(String value) {
        return VALID_NAME.matcher(value).matches() && !value.contains("..") && !IPV4.matcher(value).matches();
    }

    @Override
    public int compareTo(ContainerName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    public NamespaceName namespace() {
        return NamespaceName.of(value);
    }

    /** Returns the name without its namespace prefix, as clients know it. */
    public String localName() {
        return QualifiedName.local(value);
    }

    /** The bucket of the same local name in a namespace. */
    public ContainerName inNamespace(NamespaceName namespace) {
        return namespace.contains(value) ? this : namespace.bucket(localName());
    }
}

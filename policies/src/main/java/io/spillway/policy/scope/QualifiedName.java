package io.spillway.policy.scope;

/**
 * Outside the default namespace, the stored name of an account, bucket, target, policy or webhook is
 * {@code NAMESPACE~NAME} (ADR 45).
 */
public final class QualifiedName {
    /** Legal in no name, and needs no escaping in a URL, an ARN, a file name or a shell. */
    public static final char SEPARATOR = '~';
    public static final String NAMESPACE = "[a-z0-9][a-z0-9-]{0,31}";
    /** A regular expression for the optional prefix of a name. */
    public static final String PREFIX = "(?:(?!default~)" + NAMESPACE + "~)?";

    private QualifiedName() {}

    /** The namespace and the separator; empty in the default namespace. */
    public static String prefix(String name) {
        return name.substring(0, name.indexOf(SEPARATOR) + 1);
    }

    /** The name within its namespace. Both names of a pair of targets lose their prefix. */
    public static String local(String name) {
        return name.indexOf(SEPARATOR) < 0 ? name : name.replace(prefix(name), "");
    }

    /** Adds a prefix to a name, or to both names of a pair of targets. */
    public static String of(String prefix, String local) {
        return prefix + local.replace("+", "+" + prefix);
    }
}

package io.spillway.cluster.api.name;

import java.util.regex.Pattern;

import io.spillway.policy.scope.QualifiedName;

/** The name of a namespace, which qualifies the names in it as {@link QualifiedName} describes. */
public record NamespaceName(String value) {
    /** A regular expression for the optional prefix of a qualified name. */
    public static final String PREFIX = QualifiedName.PREFIX;
    private static final Pattern VALID_NAME = Pattern.compile(QualifiedName.NAMESPACE);
    /** The default namespace always exists, and takes its settings from the configuration. */
    public static final NamespaceName DEFAULT = new NamespaceName("default");

    public NamespaceName {
        if (!VALID_NAME.matcher(value).matches()) {
            throw new IllegalArgumentException("namespace name \"" + value
                    + "\" is not legal: use 1 to 32 of a-z 0-9 - and begin with a letter or digit");
        }
    }

    /** The namespace of a stored name. */
    public static NamespaceName of(String qualified) {
        int end = qualified.indexOf(QualifiedName.SEPARATOR);
        return end < 0 ? DEFAULT : new NamespaceName(qualified.substring(0, end));
    }

    public static String local(String qualified) {
        return QualifiedName.local(qualified);
    }

    public boolean isDefault() {
        return equals(DEFAULT);
    }

    public String prefix() {
        return isDefault() ? "" : value + QualifiedName.SEPARATOR;
    }

    public boolean contains(String qualified) {
        return QualifiedName.prefix(qualified).equals(prefix());
    }

    public boolean contains(AccountName account) {
        return contains(account.value());
    }

    /**
     * The stored form of a name, which may have this namespace's prefix already.
     *
     * @throws IllegalArgumentException if it has another prefix, whether or not that namespace exists
     */
    public String qualify(String name) {
        String local = contains(name) ? local(name) : name;
        if (local.indexOf(QualifiedName.SEPARATOR) >= 0) {
            throw new IllegalArgumentException("\"" + name + "\" is not a name in namespace " + value
                    + "; administrators select another namespace with --namespace");
        }
        return QualifiedName.of(prefix(), local);
    }

    public AccountName account(String name) {
        return new AccountName(qualify(name));
    }

    public ContainerName bucket(String name) {
        return new ContainerName(qualify(name));
    }

    @Override
    public String toString() {
        return value;
    }
}

package io.spillway.cluster.api.name;

import java.util.regex.Pattern;

/**
 * The name of an account (a tenant): 1 to 64 of {@code a-z 0-9 . _ -}, beginning with a letter or a digit, after the
 * prefix of its namespace.
 */
public record AccountName(String value) implements Comparable<AccountName> {
    private static final Pattern VALID_NAME = Pattern.compile(NamespaceName.PREFIX + "[a-z0-9][a-z0-9._-]{0,63}");
    /** The operator's own account, which the root key belongs to. */
    public static final AccountName DEFAULT = new AccountName("default");

    public AccountName {
        if (!isLegal(value)) {
            throw new IllegalArgumentException("account name \"" + value
                    + "\" is not legal: use 1 to 64 of a-z 0-9 . _ - and begin with a letter or digit");
        }
    }

    public static boolean isLegal(String value) {
        return VALID_NAME.matcher(value).matches();
    }

    @Override
    public int compareTo(AccountName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    public NamespaceName namespace() {
        return NamespaceName.of(value);
    }
}

package io.spillway.cluster.api.access;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;

/**
 * A policy's principal that belongs to an account.
 *
 * @param type {@code root}, {@code user}, {@code role}, {@code assumed-role} or {@code federated-user}
 */
public record PrincipalArn(AccountName account, String type) {
    private static final Pattern PATTERN = Pattern.compile("arn:aws:(?:iam|sts)::(" + NamespaceName.PREFIX
            + "[a-z0-9][a-z0-9._-]{0,63}):(root$|(?:user|role|assumed-role|federated-user)(?=/))");

    /** Returns empty for other principals, such as {@code *}, a service or an identity provider. */
    public static Optional<PrincipalArn> parse(String principal) {
        Matcher arn = PATTERN.matcher(principal);
        return arn.lookingAt()
                ? Optional.of(new PrincipalArn(new AccountName(arn.group(1)), arn.group(2)))
                : Optional.empty();
    }

    /** Returns whether the principal requires a stored user or role. */
    public boolean namesEntity() {
        return isSession() || type.equals("user") || type.equals("role");
    }

    public boolean isSession() {
        return type.equals("assumed-role");
    }
}

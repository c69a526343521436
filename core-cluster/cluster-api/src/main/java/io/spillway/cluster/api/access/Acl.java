package io.spillway.cluster.api.access;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.AccountName;
/** The owner and the access control list of a bucket or an object version. */
public record Acl(AccountName owner, List<Grant> grants) {
    /** The name of the bucket document, and of the system attribute, that stores an ACL. */
    public static final String NAME = "acl";
    /** A group's name begins with a capital letter, and an account's name never does. */
    public static final String EVERYONE = "AllUsers";
    public static final String AUTHENTICATED = "AuthenticatedUsers";
    public static final String LOG_DELIVERY = "LogDelivery";
    /** The one member of the log delivery group. */
    public static final String LOG_SERVICE = "logging.s3.amazonaws.com";

    public enum Permission {
        READ, WRITE, READ_ACP, WRITE_ACP, FULL_CONTROL
    }

    /** @param grantee an account's name, or a group */
    public record Grant(String grantee, Permission permission) {
        public boolean isGroup() {
            return Character.isUpperCase(grantee.charAt(0));
        }

        public boolean isPublic() {
            return grantee.equals(EVERYONE) || grantee.equals(AUTHENTICATED);
        }
    }

    /** An ACL that a client asks for. */
    public sealed interface Request {
        Acl resolve(AccountName owner, AccountName bucketOwner);
    }

    /** Explicit grants. The owner gets only what they name. */
    public record Explicit(List<Grant> grants) implements Request {
        @Override
        public Acl resolve(AccountName owner, AccountName bucketOwner) {
            return new Acl(owner, grants);
        }
    }

    /** The values of x-amz-acl. */
    public enum Canned implements Request {
        PRIVATE,
        PUBLIC_READ,
        PUBLIC_READ_WRITE,
        AUTHENTICATED_READ,
        BUCKET_OWNER_READ,
        BUCKET_OWNER_FULL_CONTROL,
        LOG_DELIVERY_WRITE;

        @Override
        public Acl resolve(AccountName owner, AccountName bucketOwner) {
            Stream<Grant> others = switch (this) {
                case PRIVATE -> Stream.empty();
                case PUBLIC_READ -> grantsTo(EVERYONE, Permission.READ);
                case PUBLIC_READ_WRITE -> grantsTo(EVERYONE, Permission.READ, Permission.WRITE);
                case AUTHENTICATED_READ -> grantsTo(AUTHENTICATED, Permission.READ);
                case BUCKET_OWNER_READ -> grantsTo(bucketOwner.value(), Permission.READ);
                case BUCKET_OWNER_FULL_CONTROL -> grantsTo(bucketOwner.value(), Permission.FULL_CONTROL);
                case LOG_DELIVERY_WRITE -> grantsTo(LOG_DELIVERY, Permission.WRITE, Permission.READ_ACP);
            };
            return new Acl(owner, Stream.concat(grantsTo(owner.value(), Permission.FULL_CONTROL),
                    others.filter(grant -> !grant.grantee.equals(owner.value()))).toList());
        }

        private static Stream<Grant> grantsTo(String grantee, Permission... permissions) {
            return Stream.of(permissions).map(permission -> new Grant(grantee, permission));
        }
    }

    public Acl {
        grants = List.copyOf(grants);
    }

    public static Acl privateTo(AccountName owner) {
        return Canned.PRIVATE.resolve(owner, owner);
    }

    public boolean isPublic() {
        return grants.stream().anyMatch(Grant::isPublic);
    }

    public boolean grantsToOthers() {
        return grants.stream().anyMatch(grant -> !grant.grantee.equals(owner.value()));
    }

    /** Returns this ACL without an account. What that account owns passes to the bucket's owner. */
    public Acl without(AccountName account, AccountName bucketOwner) {
        Stream<Grant> inherited = owner.equals(account) ? privateTo(bucketOwner).grants.stream() : Stream.empty();
        List<Grant> others = grants.stream().filter(grant -> !grant.grantee.equals(account.value())).toList();
        return others.size() == grants.size() && !owner.equals(account)
                ? this
                : new Acl(owner.equals(account) ? bucketOwner : owner,
                        Stream.concat(inherited, others.stream()).distinct().toList());
    }

    /** The stored form, {@code OWNER GRANTEE=PERMISSION ...}. The bucket owner's private ACL is not stored. */
    public Optional<String> encode(AccountName bucketOwner) {
        return equals(privateTo(bucketOwner))
                ? Optional.empty()
                : Optional.of(owner + grants.stream().map(grant -> " " + grant.grantee + "=" + grant.permission)
                        .collect(Collectors.joining()));
    }

    public static Acl decode(String text) {
        String[] words = text.split(" ");
        return new Acl(new AccountName(words[0]), Arrays.stream(words).skip(1).map(word -> word.split("="))
                .map(pair -> new Grant(pair[0], Permission.valueOf(pair[1]))).toList());
    }
}

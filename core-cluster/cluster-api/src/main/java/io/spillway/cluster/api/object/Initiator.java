package io.spillway.cluster.api.object;

import java.util.Optional;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;

/**
 * Who began a multipart upload.
 *
 * @param id the ARN of an IAM user or session, or else the account's name
 */
public record Initiator(AccountName account, String id) {
    /** The system attribute of an upload: both fields, separated by a space. */
    public static final String NAME = "initiator";

    public static Initiator of(AccountPrincipal caller) {
        return new Initiator(caller.account(),
                caller.identity() instanceof Identity.Iam user ? user.arns().getLast() : caller.account().value());
    }

    /** Returns the upload's initiator; empty if none is recorded. */
    public static Optional<Initiator> of(ObjectAttributes upload) {
        return upload.system(NAME).map(text -> text.split(" ", 2))
                .map(words -> new Initiator(new AccountName(words[0]), words[1]));
    }

    /** The attributes of an upload that its object inherits. */
    public static ObjectAttributes removeFrom(ObjectAttributes upload) {
        return upload.withSystem(NAME, Optional.empty());
    }

    /** Whether the caller is the initiator, or the root user of its account. */
    public boolean includes(AccountPrincipal caller) {
        return equals(of(caller)) || caller.identity() instanceof Identity.Account && caller.account().equals(account);
    }

    public String encode() {
        return account + " " + id;
    }
}

package io.spillway.appliance.admin;

import java.util.List;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.IdentityAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.IamException;
import io.spillway.identity.IdentityAdministration;
import org.jspecify.annotations.Nullable;
/** The IAM users, groups and roles of all accounts. Accounts manage them with the IAM API on the S3 port. */
@Controller("/v1/identities")
@ExecuteOn(TaskExecutors.BLOCKING)
public class IdentityController {
    private final IdentityAdministration identities;

    IdentityController(IdentityAdministration identities) {
        this.identities = identities;
    }

    /** Every user, group and role, by ARN. */
    @Get
    @Needs(Role.VIEWER)
    List<IdentityAnswer> list() {
        return identities.list().stream()
                .filter(identity -> RequestNamespace.contains(identity.arn().split(":", -1)[4]))
                .map(IdentityController::toAnswer).toList();
    }

    /** Deletes all access keys of a user, or ends all sessions of a role. */
    @Post("/revocations")
    @Needs(Role.OPERATOR)
    IdentityAnswer revoke(@Body Revocation request) {
        try {
            return toAnswer(identities.revoke(Parameter.read(text -> text, request.arn())));
        } catch (IamException e) {
            // Here 403 would blame the caller's role.
            throw new HttpStatusException(e.code() == IamException.Code.ACCESS_DENIED
                    ? HttpStatus.CONFLICT
                    : HttpStatus.valueOf(e.code().status()), e.text());
        }
    }

    private static IdentityAnswer toAnswer(IdentityAdministration.Summary identity) {
        return new IdentityAnswer(identity.arn(), identity.created(), identity.groups(), identity.policies(),
                identity.activeKeys());
    }

    /** The user or role whose credentials to revoke. */
    @Serdeable
    record Revocation(@Nullable String arn) {}
}

package io.spillway.appliance.iam;

import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

import io.micronaut.context.BeanProvider;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Error;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.ErrorAnswer;
import io.spillway.admin.KeyTraceAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.Parameter;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.identity.leak.Finding;
import io.spillway.identity.leak.LeakedKeys;
import org.jspecify.annotations.Nullable;

/** Traces and revokes a leaked key: an account's or an IAM user's, also one that was deleted. */
@Controller("/v1/keys/{id}")
@ExecuteOn(TaskExecutors.BLOCKING)
public class LeakedKeyController {
    private static final String NOT_TRACED = "Not traced: objects, deleted entities and buckets, functions, other"
            + " bucket settings"
            + " (lifecycle, notifications, logging, inventory, website, CORS), Deny statements that the key overwrote,"
            + " and what other users did with permissions from it.";

    private final BeanProvider<LeakedKeys> keys;
    private final Clock clock;

    LeakedKeyController(BeanProvider<LeakedKeys> keys, Clock clock) {
        this.keys = keys;
        this.clock = clock;
    }

    /**
     * What the key has created or granted, and what a revocation would do with it.
     *
     * @param since when the key leaked; what it did earlier is left out
     */
    @Get("/trace")
    @Needs(Role.OPERATOR)
    KeyTraceAnswer traceKey(@PathVariable String id, @Nullable @QueryValue String since) throws IamException {
        return toAnswer(id, keys.get().trace(RequestNamespace.current(), id, parsePastTime(since)));
    }

    /** Disables the key and removes what is revocable. Findings in another state than revoked are still in force. */
    @Post("/revoke")
    @Needs(Role.OPERATOR)
    KeyTraceAnswer revokeKey(@PathVariable String id, @Body KeyRevocation body)
            throws IamException, ObjectStoreException {
        String since = body.since();
        if (since == null || since.isEmpty()) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "\"since\" is empty or missing; give the time of the leak, or " + Instant.EPOCH
                            + " for all that the key ever did");
        }
        return toAnswer(id, keys.get().revoke(RequestNamespace.current(), id, parsePastTime(since)));
    }

    @Error
    HttpResponse<ErrorAnswer> refused(IamException e) {
        return IamController.toErrorResponse(e);
    }

    private Instant parsePastTime(@Nullable String text) {
        Instant since = Parameter.parseInstant(text).orElse(Instant.EPOCH);
        if (since.isAfter(clock.instant())) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    since + " is in the future; give a time before the key leaked");
        }
        return since;
    }

    private static KeyTraceAnswer toAnswer(String id, List<Finding> findings) {
        return new KeyTraceAnswer(id, findings.stream().map(finding -> new KeyTraceAnswer.KeyFinding(
                finding.state().name().toLowerCase(Locale.ROOT), finding.subject(), finding.what(), finding.document()))
                .toList(), NOT_TRACED);
    }

    /** @param since when the key leaked; 1970-01-01T00:00:00Z for all that it ever did */
    @Serdeable
    public record KeyRevocation(@Nullable String since) {}
}

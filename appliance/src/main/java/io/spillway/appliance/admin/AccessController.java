package io.spillway.appliance.admin;

import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.AccessAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.AdminServer.NodeDescription;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.access.AccessEvaluation;
import io.spillway.cluster.access.AccessExplanation;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.ConditionKeys;
import io.spillway.cluster.api.account.AccessKeyRegister;
import io.spillway.cluster.api.account.AccessKeys.AccessKey;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.gateway.s3.access.Permissions;
import io.spillway.gateway.s3.operation.S3Operation;
import io.spillway.identity.IdentityAdministration;
import io.spillway.identity.credential.Authenticator;
import org.jspecify.annotations.Nullable;

/** Explains S3 access. */
@Controller("/v1/access")
@ExecuteOn(TaskExecutors.BLOCKING)
public class AccessController {
    private final ClusterNode cluster;
    private final AccessKeyRegister keys;
    private final Authenticator authenticator;
    private final IdentityAdministration identities;
    private final NodeDescription nodeDescription;
    private final Clock clock;

    AccessController(ClusterNode cluster, AccessKeyRegister keys, Authenticator authenticator,
            IdentityAdministration identities, NodeDescription nodeDescription, Clock clock) {
        this.cluster = cluster;
        this.keys = keys;
        this.authenticator = authenticator;
        this.identities = identities;
        this.nodeDescription = nodeDescription;
        this.clock = clock;
    }

    /**
     * Lists who can reach a bucket or object. With an action, it also decides that request.
     *
     * @param accessKey the caller's access key ID, or the ARN of a user or role; anonymous without one
     * @param context condition keys, one KEY=VALUE on each line
     */
    @Get
    @Needs(Role.VIEWER)
    AccessAnswer explain(@QueryValue String bucket, @Nullable @QueryValue String key,
            @Nullable @QueryValue String action, @Nullable @QueryValue String accessKey,
            @Nullable @QueryValue String context) throws ObjectStoreException {
        try {
            var explanation = new AccessExplanation(cluster.directory(), RequestNamespace.qualifyBucket(bucket),
                    nonEmpty(key).map(ObjectKey::new));
            AccessAnswer.Decision decision = null;
            if (nonEmpty(action).isPresent()) {
                var made = explanation.decide(
                        nonEmpty(accessKey).map(this::findPrincipal).orElse(AccountPrincipal.ANONYMOUS),
                        parsePermission(nonEmpty(action).get()), parseConditionKeys(nonEmpty(context).orElse("")));
                decision = new AccessAnswer.Decision(made.allowed(), made.reason());
            } else if (nonEmpty(accessKey).or(() -> nonEmpty(context)).isPresent()) {
                throw new IllegalArgumentException("name the action too, such as s3:GetObject");
            }
            BucketAccess settings = explanation.settings();
            return new AccessAnswer(bucket, explanation.owner().value(),
                    settings.ownership().orElse(BucketAccess.Ownership.ObjectWriter).name(), explanation.isPublic(),
                    Stream.of(BucketAccess.Block.values()).filter(settings::isBlockEnabled).map(Enum::name).toList(),
                    Stream.concat(explanation.grants(keys).stream()
                            .map(grant -> new AccessAnswer.Grant(grant.who(), grant.what(), grant.source())),
                            identitiesOf(explanation.owner())).toList(),
                    decision);
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    private Stream<AccessAnswer.Grant> identitiesOf(AccountName owner) {
        return identities.list().stream().filter(
                identity -> identity.arn().startsWith("arn:aws:iam::" + owner + ":") && !identity.policies().isEmpty())
                .map(identity -> new AccessAnswer.Grant(identity.arn(),
                        "whatever these policies allow: " + String.join(", ", identity.policies()),
                        "IAM of the owner"));
    }

    private static Optional<String> nonEmpty(@Nullable String text) {
        return Optional.ofNullable(text).filter(value -> !value.isEmpty());
    }

    private AccountPrincipal findPrincipal(String id) {
        try {
            return (id.startsWith("arn:")
                    ? authenticator.principal(id)
                    : authenticator.find(id).map(AccessKey::principal))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "there is no such active key, user or role; see \"spillway key list\" and"
                                    + " \"spillway account identity list\". For a session, name its role's ARN"));
        } catch (IamException e) {
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, e.text());
        }
    }

    private static String parsePermission(String action) {
        return Stream.of(S3Operation.values()).map(Permissions::of)
                .flatMap(plain -> Stream.of(plain, Permissions.onVersion(plain), AccessEvaluation.BYPASS))
                .filter(known -> known.equalsIgnoreCase(action) || known.equalsIgnoreCase("s3:" + action)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no operation needs the action " + action
                        + "; name one such as s3:GetObject or s3:ListBucket"));
    }

    private Consumer<ConditionKeys> parseConditionKeys(String context) {
        Map<String, List<String>> named = new HashMap<>();
        for (String line : context.lines().toList()) {
            String[] pair = line.split("=", 2);
            if (pair.length < 2 || !pair[0].contains(":")) {
                throw new IllegalArgumentException(
                        "write each condition key as KEY=VALUE, such as aws:SourceIp=192.0.2.7");
            }
            named.computeIfAbsent(pair[0].strip().toLowerCase(Locale.ROOT), _ -> new ArrayList<>()).add(pair[1]);
        }
        return all -> {
            all.add("aws:CurrentTime", clock.instant());
            all.add("aws:EpochTime", clock.instant().getEpochSecond());
            all.add("aws:SecureTransport", "https".equals(nodeDescription.publicS3().getScheme()));
            all.replace(named);
        };
    }
}

package io.spillway.identity.action;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.spillway.cluster.api.account.IamApi;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.account.IamException.Code;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.Caller;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.identity.credential.RandomText;
import io.spillway.identity.credential.SessionClaims;
import io.spillway.identity.sso.ExternalUser;
import io.spillway.identity.store.AccountEntities;
import io.spillway.identity.store.Entity;
import io.spillway.identity.store.EntityKind;
import io.spillway.identity.store.EntityStore;

/** One request to STS. It writes nothing. */
final class StsCall {
    private static final int MIN_SECONDS = 900;
    private static final int HOUR = 3600;
    /** This is AWS's limit of managed policies per session. */
    private static final int MAX_POLICY_ARNS = 10;
    private static final Pattern ROLE_ARN = Pattern
            .compile("arn:aws:iam::(" + NamespaceName.PREFIX + "[a-z0-9][a-z0-9._-]{0,63}):role/[!-~]{1,600}");

    final ActionParameters parameters;
    private final ActionAuthoriser authoriser;
    private final EntityStore store;
    private final Authenticator authenticator;
    private final RandomText random;
    private final Instant now;

    private record Target(AccountEntities account, Entity role, String sessionName) {}

    StsCall(IamApi.Request request, EntityStore store, Authenticator authenticator, RandomText random, Instant now) {
        this.parameters = new ActionParameters(request.parameters());
        this.authoriser = new ActionAuthoriser("sts:" + request.action(), request, now);
        this.store = store;
        this.authenticator = authenticator;
        this.random = random;
        this.now = now;
    }

    Map<String, ?> callerIdentity(Caller caller) throws IamException {
        parameters.requireAllRead();
        return Map.of("Account", caller.key().account(), "Arn", caller.arn(), "UserId", caller.userId());
    }

    Map<String, ?> sessionToken(Caller caller) throws IamException {
        if (caller.session().isPresent()) {
            throw new IamException(Code.ACCESS_DENIED,
                    "GetSessionToken needs a long-term access key, not session credentials.");
        }
        Instant end = caller
                .capExpiry(now.plusSeconds(parameters.number("DurationSeconds", MIN_SECONDS, 36 * HOUR, 12 * HOUR)));
        parameters.requireAllRead();
        return Map.of("Credentials",
                view(authenticator.issue(caller.key(), new SessionClaims(random.id(Authenticator.SESSION_PREFIX),
                        now.getEpochSecond(), end.getEpochSecond(), "", List.of(), "", List.of(), Map.of()))));
    }

    Map<String, ?> assumeRole(Caller caller) throws IamException {
        parameters.optional("ExternalId", "[\\w+=,.@:/-]{2,1224}")
                .ifPresent(id -> authoriser.set("sts:ExternalId", id));
        Target target = target(caller.arn(), caller.key().account().namespace()::contains);
        authoriser.requireTrust(caller, target.account, target.role);
        return issue(target, caller.capExpiry(sessionExpiry(target)), caller.sources(), Map.of());
    }

    Map<String, ?> assumeRole(ExternalUser user) throws IamException {
        store.awaitCurrent();
        Target target = target(user.name(), _ -> true);
        authoriser.requireTrust(user, target.account, target.role);
        Map<String, List<String>> keys = new HashMap<>(user.sessionKeys());
        keys.put("aws:federatedprovider", List.of(user.providerArn(target.account.name())));
        Map<String, Object> result = new HashMap<>(issue(target, sessionExpiry(target), List.of(), keys));
        result.put("Provider", user.providerArn(target.account.name()));
        user.claim("sub").ifPresent(subject -> result.put("SubjectFromWebIdentityToken", subject));
        user.claim("aud").ifPresent(audience -> result.put("Audience", audience));
        return result;
    }

    private Target target(String who, Predicate<AccountName> visible) throws IamException {
        String arn = parameters.required("RoleArn", ROLE_ARN.pattern());
        String name = parameters.required("RoleSessionName", ActionParameters.NAME + "{2,64}");
        authoriser.set("sts:RoleSessionName", name);
        AccountEntities account = store.account(new AccountName(ROLE_ARN.matcher(arn).replaceFirst("$1")));
        return new Target(account,
                account.byArn(EntityKind.ROLE, arn).filter(_ -> visible.test(account.name()))
                        .orElseThrow(() -> authoriser.untrusted(who, arn)),
                name);
    }

    private Instant sessionExpiry(Target target) throws IamException {
        return now.plusSeconds(
                parameters.number("DurationSeconds", MIN_SECONDS, target.role.role().maxSessionSeconds(), HOUR));
    }

    private Map<String, Object> issue(Target target, Instant end, List<String> sources, Map<String, List<String>> keys)
            throws IamException {
        String policy = parameters.optional("Policy", ".{1,2048}").orElse("");
        if (!policy.isEmpty()) {
            ParsedPolicies.requireEnforceable(ParsedPolicies.identity("session policy", policy));
        }
        List<String> managed = new ArrayList<>();
        for (String arn : parameters.list("PolicyArns", ".arn", "[!-~]{20,2048}")) {
            managed.add(target.account.byArn(EntityKind.POLICY, arn).orElseThrow(
                    () -> new IamException(Code.MALFORMED_POLICY, "The role's account has no policy " + arn + "."))
                    .id());
        }
        ActionCall.requireAtMost(managed.size(), MAX_POLICY_ARNS, "managed policies of one session");
        parameters.requireAllRead();
        var claims = new SessionClaims(random.id(Authenticator.SESSION_PREFIX), now.getEpochSecond(),
                end.getEpochSecond(), target.sessionName, sources, policy, managed, keys);
        return Map.of("Credentials", view(authenticator.issue(target.account, target.role, claims)), "AssumedRoleUser",
                Map.of("Arn", Authenticator.sessionArn(target.account, target.role, target.sessionName),
                        "AssumedRoleId", target.role.id() + ":" + target.sessionName));
    }

    private static Map<String, Object> view(Authenticator.Issued issued) {
        return Map.of("AccessKeyId", issued.claims().id(), "SecretAccessKey", issued.secretKey().reveal(),
                "SessionToken", issued.token().reveal(), "Expiration",
                Instant.ofEpochSecond(issued.claims().expires()));
    }
}

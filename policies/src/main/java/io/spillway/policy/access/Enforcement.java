package io.spillway.policy.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.policy.access.AccessPolicy.Kind;
import io.spillway.policy.access.Statement.Element;

/**
 * Finds the statements of a policy that cannot be enforced as written, and makes them fail closed. Such an Allow grants
 * nothing. In such a Deny, the faulty element matches everything that its author may have meant.
 */
final class Enforcement {
    private static final String PROVIDER_ARN = ":oidc-provider/";
    private static final Set<String> CLAIMS = Set.of("sub", "aud", "azp", "preferred_username", "email");
    /** Those from PermissionsBoundary on belong to features that Spillway refuses, so requests rightly lack them. */
    private static final Pattern SERVICE_KEYS = Pattern.compile("(?i)ldap:user(name)?|sts:(ExternalId|RoleSessionName)"
            + "|iam:(PolicyARN|ResourceTag/.+|PermissionsBoundary|PassedToService|AWSServiceName|AssociatedResourceArn)"
            + "|sts:(SourceIdentity|TransitiveTagKeys|AWSServiceName)");
    /** Other products use these in place of a provider's name. */
    private static final Set<String> NO_PROVIDERS = Set.of("iam", "sts", "ldap", "jwt", "oidc", "saml");
    private static final Element<Template> NOTHING = new Element<>(List.of(), false);

    private final Kind kind;
    /** The OpenID Connect providers that a trust policy names. */
    private final Set<String> providers;
    /** The principals that the Allow statements of a trust policy name. */
    private final List<String> trusted;
    private final List<String> faults = new ArrayList<>();

    private Enforcement(Kind kind, List<Statement> statements) {
        this.kind = kind;
        this.trusted = statements.stream().filter(statement -> kind == Kind.TRUST && !statement.deny())
                .flatMap(statement -> statement.principals().stream()).toList();
        this.providers = statements.stream().flatMap(statement -> statement.principals().stream())
                .filter(arn -> kind == Kind.TRUST && arn.contains(PROVIDER_ARN))
                .map(arn -> arn.split(PROVIDER_ARN, 2)[1].toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    static AccessPolicy failClosed(Kind kind, List<Statement> statements) {
        var enforcement = new Enforcement(kind, statements);
        List<Statement> enforced = statements.stream().map(enforcement::enforce).toList();
        return new AccessPolicy(enforced, enforcement.faults);
    }

    private Statement enforce(Statement statement) {
        int before = faults.size();
        Element<Template> actions = checkActions(statement);
        if (!actions.negated() && actions.values().stream().noneMatch(KnownActions::coversAny)) {
            return statement;
        }
        Element<Template> resources = checkResources(statement);
        List<Condition> conditions = statement.conditions().stream()
                .filter(condition -> checkCondition(statement, condition)).toList();
        List<String> meantProviders = statement.deniedPrincipals().stream()
                .flatMap(principal -> checkProvider(statement, principal).stream()).toList();
        return faults.size() == before
                ? statement
                : statement.with(meantProviders, statement.deny() ? actions : NOTHING, resources, conditions);
    }

    /** There is one provider of each kind. Returns the trusted one, if a Deny names another. */
    private List<String> checkProvider(Statement statement, String denied) {
        List<String> meant = Stream.of(PROVIDER_ARN, ":ldap-provider/").filter(denied::contains)
                .flatMap(type -> trusted.stream().filter(arn -> arn.contains(type))).toList();
        if (meant.isEmpty() || meant.contains(denied)) {
            return List.of();
        }
        report(statement, "it denies the provider " + denied + ", but the policy trusts " + meant.getFirst());
        return meant;
    }

    private Element<Template> checkActions(Statement statement) {
        Element<Template> written = statement.actions();
        if (!statement.deny() && !written.negated()) {
            // An unknown action in an Allow grants nothing.
            return written;
        }
        List<Template> widened = new ArrayList<>();
        for (Template action : written.values()) {
            Optional<Template> meant = KnownActions.possiblyMeant(action);
            meant.ifPresent(_ -> report(statement, "there is no action " + action));
            widened.add(meant.orElse(action));
        }
        return written.negated() ? written : new Element<>(widened, false);
    }

    private Element<Template> checkResources(Statement statement) {
        Element<Template> written = statement.resourceElement();
        if (statement.deny() == written.negated()) {
            // Here a resource that matches nothing only takes access away.
            return written;
        }
        int before = faults.size();
        List<Template> meant = new ArrayList<>();
        for (Template resource : written.values()) {
            resource.variables().filter(key -> !isRead(key, statement)).forEach(key -> reportKey(statement, key));
            if (!ResourceArns.correct(resource.toString()).equals(resource.toString())) {
                report(statement,
                        "nothing can have the ARN " + resource + "; that of a bucket begins with arn:aws:s3:::");
            }
            meant.add(resource.widened(key -> !isRead(key, statement), ResourceArns::correct));
        }
        return faults.size() == before ? written : new Element<>(meant, written.negated());
    }

    /** Returns whether the condition stays in force. */
    private boolean checkCondition(Statement statement, Condition condition) {
        if (kind != Kind.TRUST && !statement.deny() && !condition.mayHoldWithoutValue()) {
            return true;
        }
        Optional<String> unread = condition.keys().filter(key -> !isRead(key, statement)).findFirst();
        unread.ifPresent(key -> reportKey(statement, key));
        return unread.isEmpty();
    }

    private boolean isRead(String key, Statement statement) {
        if (key.startsWith("aws:resourcetag/")) {
            // Users and roles have these tags, but buckets do not.
            return statement.actions().negated() || statement.actions().values().stream()
                    .anyMatch(action -> !action.toString().toLowerCase(Locale.ROOT).startsWith("s3:"));
        }
        if (key.startsWith("aws:") || key.startsWith("s3:")) {
            return !key.startsWith("s3:buckettag/");
        }
        int colon = key.lastIndexOf(':');
        String prefix = key.substring(0, colon);
        String claim = key.substring(colon + 1);
        boolean provider = providers.isEmpty() ? !NO_PROVIDERS.contains(prefix) : providers.contains(prefix);
        return claim.equals("groups")
                ? kind == Kind.TRUST && (provider || prefix.equals("ldap"))
                : SERVICE_KEYS.matcher(key).matches() || (provider && CLAIMS.contains(claim));
    }

    private void reportKey(Statement statement, String key) {
        report(statement, "Spillway does not read the condition key or claim " + key
                + "; docs/reference/permissions.md lists those that it reads");
    }

    private void report(Statement statement, String fault) {
        faults.add(statement + " cannot be enforced as written: " + fault);
    }
}

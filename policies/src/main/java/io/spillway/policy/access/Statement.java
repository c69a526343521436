package io.spillway.policy.access;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One statement of an access policy. */
public final class Statement {
    static final Statement OVER_LIMIT = new Statement("the limit on wildcard and variable matching", true,
            new Element<>(List.of(), true), new Element<>(List.of(), true), new Element<>(List.of(), true), List.of());

    private final String name;
    private final boolean deny;
    private final Element<String> principals;
    private final Element<Template> actions;
    private final Element<Template> resources;
    private final List<Condition> conditions;

    /** The values of an element such as Action, or of its negation, NotAction. */
    record Element<T>(List<T> values, boolean negated) {
        boolean covers(Predicate<T> matches) {
            return negated != values.stream().anyMatch(matches);
        }

        @Override
        public String toString() {
            if (values.isEmpty()) {
                return negated ? "everything" : "nothing";
            }
            return (negated ? "all but " : "") + values.stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
    }

    Statement(String name, boolean deny, Element<String> principals, Element<Template> actions,
            Element<Template> resources, List<Condition> conditions) {
        this.name = name;
        this.deny = deny;
        this.principals = principals;
        this.actions = actions;
        this.resources = resources;
        this.conditions = conditions;
    }

    public boolean deny() {
        return deny;
    }

    /**
     * Whether it names the caller itself or everyone. Naming only its account leaves the decision to that account's
     * policies.
     */
    public boolean namesCaller(AccessQuery query) {
        return principals.covers(principal -> principal.equals("*") || query.arns().contains(principal));
    }

    boolean appliesTo(AccessQuery query) {
        String action = query.action().toLowerCase(Locale.ROOT);
        return (namesCaller(query) || !principals.negated
                && principals.values.contains(AccessQuery.rootArn(query.account())))
                && actions.covers(pattern -> pattern.matches(action, query))
                && resources.covers(pattern -> pattern.matches(query.resource(), query))
                && conditions.stream().allMatch(condition -> condition.holds(query));
    }

    boolean isPublic() {
        return !deny && (actions.negated || !actions.values.isEmpty()) && principals.values.contains("*")
                && conditions.stream().noneMatch(Condition::restrictsCallers);
    }

    /** Whether it has only actions on objects, and only a bucket as its resource. */
    boolean lacksObjectResource() {
        return !actions.negated && !resources.negated
                && resources.values.stream()
                        .allMatch(resource -> resource.isFixed() && !resource.toString().contains("/"))
                && actions.values.stream().noneMatch(Vocabulary::coversBucketAction);
    }

    List<String> principals() {
        return principals.values;
    }

    List<String> deniedPrincipals() {
        return deny && !principals.negated ? principals.values : List.of();
    }

    List<Template> resources() {
        return resources.values;
    }

    Element<Template> actions() {
        return actions;
    }

    Element<Template> resourceElement() {
        return resources;
    }

    List<Condition> conditions() {
        return conditions;
    }

    Statement with(List<String> morePrincipals, Element<Template> otherActions, Element<Template> otherResources,
            List<Condition> otherConditions) {
        return new Statement(name + ", which fails closed", deny,
                new Element<>(Stream.concat(principals.values.stream(), morePrincipals.stream()).toList(),
                        principals.negated),
                otherActions, otherResources,
                otherConditions);
    }

    public String describePrincipals() {
        return principals.toString();
    }

    public String describeEffect() {
        return (deny ? "deny " : "allow ") + actions + " on " + resources
                + (conditions.isEmpty()
                        ? ""
                        : conditions.stream().map(String::valueOf).collect(Collectors.joining(" and ", ", if ", "")));
    }

    /** Returns the statement's number, Sid and policy name. */
    @Override
    public String toString() {
        return name;
    }
}

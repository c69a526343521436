package io.spillway.policy.lifecycle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.TagFact;
import io.spillway.policy.lifecycle.Lifecycle.Expiration;
import io.spillway.policy.lifecycle.Lifecycle.Filter;
import io.spillway.policy.lifecycle.Lifecycle.LifecycleRule;
import io.spillway.policy.lifecycle.Lifecycle.NoncurrentTransition;
import io.spillway.policy.lifecycle.Lifecycle.SmallObjects;
import io.spillway.policy.lifecycle.Lifecycle.Transition;
import io.spillway.policy.lifecycle.Lifecycle.When;

/**
 * Writes the text of a policy that does what an S3 lifecycle configuration does. What has no counterpart is left out
 * and named: a policy that silently did less would be found out on the invoice.
 */
public final class LifecycleConversion {
    /** S3 leaves smaller objects where they are, unless a rule names a size or the bucket says otherwise. */
    private static final String MIN_SIZE_CONDITION = "object.size >= 128*KiB";
    private static final int MAX_POLICY_RULES = 200;

    /**
     * The generated policy text.
     *
     * @param leftOut what the policy omits, and why
     */
    public record Converted(String text, List<String> leftOut) {
        public Converted {
            leftOut = List.copyOf(leftOut);
        }
    }

    /** The text is no lifecycle configuration, or has nothing that a policy could do. */
    public static final class NoLifecycleException extends Exception {
        private static final long serialVersionUID = 1;

        NoLifecycleException(String message) {
            super(message);
        }
    }

    /**
     * Holds one converted rule.
     *
     * @param days the age at which it applies, used to put the latest step first
     */
    private record GeneratedRule(int days, String name, String when, String then) {}

    private final UnaryOperator<String> targets;
    private final List<GeneratedRule> rules = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();

    private final SmallObjects small;

    private LifecycleConversion(UnaryOperator<String> targets, SmallObjects small) {
        this.small = small;
        this.targets = targets;
    }

    /** Whether somebody has pasted a lifecycle configuration where a policy belongs. */
    public static boolean isLifecycle(String text) {
        return text.stripLeading().startsWith("<")
                || LifecycleJson.isJson(text) && !text.contains("apiVersion") && text.contains("\"Status\"");
    }

    /**
     * The policy of this name for these buckets.
     *
     * @param targets the name of the target for each storage class
     */
    public static Converted convert(String document, String name, List<String> buckets, UnaryOperator<String> targets)
            throws NoLifecycleException {
        ExportedLifecycle read;
        try {
            read = ExportedLifecycle.read(document);
        } catch (LifecycleException e) {
            throw new NoLifecycleException("the text is not a lifecycle configuration: "
                    + String.valueOf(e.getMessage()).replace(Element.MALFORMED, ""));
        }
        LifecycleConversion written = new LifecycleConversion(targets, read.small());
        written.leftOut.addAll(read.leftOut());
        read.lifecycle().rules().forEach(written::add);
        return written.renderPolicy(name, buckets);
    }

    private void add(LifecycleRule rule) {
        if (!rule.enabled()) {
            leftOut.add("rule \"" + rule.id() + "\" is disabled");
            return;
        }
        if (rule.abortAfter().isPresent()) {
            leftOut.add("uploads end by store.idle-uploads, not after the days of the rule");
        }
        List<String> objects = filterConditions(rule.filter());
        rule.expiration().ifPresent(expiration -> {
            switch (expiration) {
                case Expiration.Objects(When when) -> add(rule, when, objects, "expire: {}");
                case Expiration.LoneMarkers(boolean deleted) -> {
                    if (deleted) {
                        add(0, rule.id(), objects, "object.isDeleteMarker", "expire: {}");
                    }
                }
            }
        });
        rule.noncurrentExpiration().ifPresent(expiration -> add(expiration.days(), rule.id() + ", old versions",
                objects,
                noncurrentCondition(expiration.days(), expiration.newer()), "expire: {}"));
        for (Transition transition : rule.transitions()) {
            add(rule, transition.when(), transitionConditions(rule, transition.storageClass()),
                    tier(transition.storageClass()));
        }
        for (NoncurrentTransition transition : rule.noncurrentTransitions()) {
            add(transition.days(), rule.id() + ", old versions", transitionConditions(rule, transition.storageClass()),
                    noncurrentCondition(transition.days(), transition.newer()),
                    tier(transition.storageClass()));
        }
    }

    /** MinIO moves objects of any size to its tiers. */
    private List<String> transitionConditions(LifecycleRule rule, String storageClass) {
        List<String> moved = filterConditions(rule.filter());
        if (!rule.filter().hasSize() && Lifecycle.STORAGE_CLASSES.contains(storageClass)
                && !small.allowsTransitionTo(storageClass)) {
            moved.add(MIN_SIZE_CONDITION);
        }
        return moved;
    }

    private String tier(String storageClass) {
        return "tier: " + targets.apply(storageClass);
    }

    private void add(LifecycleRule rule, When when, List<String> objects, String then) {
        switch (when) {
            case When.Days(int days) -> add(days, rule.id(), objects, "object.age >= days(" + days + ")", then);
            case When.Date _ -> leftOut.add("rule \"" + rule.id()
                    + "\" begins on a certain day; give the configuration to the bucket itself for that");
        }
    }

    private void add(int days, String name, List<String> objects, String time, String then) {
        List<String> when = new ArrayList<>(objects);
        when.add(time);
        rules.add(new GeneratedRule(days, name, String.join(" && ", when), then));
    }

    /** The current version has position 1, so the newest noncurrent one has position 2. */
    private static String noncurrentCondition(int days, int newer) {
        return "object.noncurrentAge >= days(" + days + ")"
                + (newer == 0 ? "" : " && object.versions >= " + (newer + 2));
    }

    private static List<String> filterConditions(Filter filter) {
        List<String> conditions = new ArrayList<>();
        filter.prefix().filter(prefix -> !prefix.isEmpty())
                .ifPresent(prefix -> conditions.add("object.key.startsWith(" + Facts.quoted(prefix) + ")"));
        new TreeMap<>(filter.tags()).forEach((key, value) -> conditions
                .add(new TagFact(key).written() + " == " + Facts.quoted(value)));
        filter.larger().ifPresent(size -> conditions.add("object.size > " + size));
        filter.smaller().ifPresent(size -> conditions.add("object.size < " + size));
        return conditions;
    }

    private Converted renderPolicy(String name, List<String> buckets) throws NoLifecycleException {
        if (rules.isEmpty()) {
            throw new NoLifecycleException("the configuration does nothing that a policy could do"
                    + (leftOut.isEmpty() ? "" : ": " + String.join("; ", leftOut)));
        }
        if (rules.size() > MAX_POLICY_RULES) {
            throw new NoLifecycleException("the configuration has too many rules for one policy: it would need "
                    + rules.size() + " and may have " + MAX_POLICY_RULES + "; split it");
        }
        // The first rule that matches decides, so the latest step stands first.
        rules.sort(Comparator.comparingInt(GeneratedRule::days).reversed());
        StringBuilder text = new StringBuilder("apiVersion: spillway/v1\npolicy: " + name + "\napplies: { containers: ["
                + buckets.stream().map(bucket -> "\"" + bucket + "\"").collect(Collectors.joining(", "))
                + "] }\nrules:\n");
        Set<String> names = new HashSet<>();
        for (GeneratedRule rule : rules) {
            text.append("  - name: ").append(quoted(uniqueName(names, rule))).append("\n    when: ")
                    .append(quoted(rule.when())).append("\n    then: { ").append(rule.then()).append(" }\n");
        }
        leftOut.forEach(what -> text.append("# Left out: ").append(what.replaceAll("\\s+", " ")).append(".\n"));
        return new Converted(text.toString(), List.copyOf(leftOut));
    }

    private static String uniqueName(Set<String> names, GeneratedRule rule) {
        boolean several = !names.add(rule.name());
        Optional<String> second = several
                ? Optional.of(rule.name() + " (" + rule.then().replace(": {}", "") + ")")
                : Optional.empty();
        String unique = second.orElse(rule.name());
        for (int copy = 2; several && !names.add(unique); copy++) {
            unique = second.orElseThrow() + " " + copy;
        }
        return unique;
    }

    private static String quoted(String text) {
        return "'" + text.replaceAll("\\p{Cntrl}", " ").replace("'", "''") + "'";
    }
}

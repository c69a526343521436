package io.spillway.dashboard.policy;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;

/**
 * A rule to start a policy from.
 *
 * @param condition empty for the policy's {@code protect} line, which is no rule
 * @param action has {@code TARGET} in place of a target's name
 */
public record RuleTemplate(String name, String description, String condition, String action) {

    static final String TIER_ACTION = "{ tier: TARGET }";
    static final String MISSING_TARGET = "your-target";
    private static final String POOL_FULL_CONDITION = "pool.used > 0.80";
    private static final String EXPIRE_ACTION = "{ expire: {} }";

    private static final String PROTECT_SETTINGS = "{ target: TARGET, every: 60s, history: 7d }";
    public static final List<RuleTemplate> ALL = List.of(
            new RuleTemplate("tier old objects", "Moves objects older than 30 days.", "object.age > days(30)",
                    TIER_ACTION),
            new RuleTemplate("tier idle objects", "Moves objects unread for 90 days.", "object.idle > days(90)",
                    TIER_ACTION),
            new RuleTemplate("tier large objects", "Moves objects over 64 MiB after a week.",
                    "object.size > 64*MiB && object.age > days(7)", TIER_ACTION),
            new RuleTemplate("copy now, release later",
                    "Copies every object to the target, and keeps the local copy for 30 days.", "object.size > 0",
                    "{ tier: TARGET, keep: { local: 30d } }"),
            new RuleTemplate("tier finished projects",
                    "Moves a top-level folder as a whole once none of it was read or written for 90 days.",
                    "folder(1).idle > days(90)", TIER_ACTION),
            new RuleTemplate("recall hot objects", "Brings back objects that were read three times within a week.",
                    "object.reads(days(7)) >= 3", "{ recall: {} }"),
            new RuleTemplate("retain records",
                    "Locks objects under records/ for ten years from the end of their year. Needs object lock.",
                    "object.key.startsWith(\"records/\")",
                    "{ retain: { mode: governance, until: endOfYear(object.mtime) + years(10) } }"),
            new RuleTemplate("expire old logs", "Deletes objects under logs/ after a year.",
                    "object.key.startsWith(\"logs/\") && object.age > days(365)", EXPIRE_ACTION),
            new RuleTemplate("keep five versions", "Deletes all but the five latest versions of each object.",
                    "object.versions > 5", EXPIRE_ACTION),
            new RuleTemplate("keep disks under 80%",
                    "Moves the coldest objects of all buckets when the disks fill up, beside the buckets'"
                            + " own policies.",
                    POOL_FULL_CONDITION, TIER_ACTION),
            new RuleTemplate("protect",
                    "Copies every write to the target within a minute, and keeps 7 days of history.",
                    "", PROTECT_SETTINGS));

    boolean freesSpace() {
        return condition.equals(POOL_FULL_CONDITION);
    }

    public boolean deletes() {
        return action.equals(EXPIRE_ACTION);
    }

    /** Without a target, a rule that moves objects names a placeholder, so that it cannot be applied by mistake. */
    RuleTemplate withTarget(Optional<String> target) {
        return new RuleTemplate(name, description, condition, target.isEmpty() && condition.isEmpty()
                ? "{ history: 7d }"
                : action.replace("TARGET", quoteYamlScalar(target.orElse(MISSING_TARGET))));
    }

    RuleTemplate onlyIn(String bucket) {
        return condition.isEmpty()
                ? this
                : new RuleTemplate(name, description, "container == " + Facts.quoted(bucket) + " && " + condition,
                        action);
    }

    String asPolicy(String policy, String account, List<String> buckets) {
        return """
                apiVersion: spillway/v1
                policy: %s
                applies:
                  account: %s
                  containers: [%s]
                %s
                """.formatted(policy, quoteYamlScalar(account),
                buckets.stream().map(Facts::quoted).collect(Collectors.joining(", ")), asKey());
    }

    /** Inserts this rule before a policy's first rule, and preserves its comments and layout. */
    String insertInto(String policy) throws MalformedYamlException {
        if (!(YamlReader.read(policy) instanceof Yaml.Mapping root)) {
            return policy;
        }
        return root.entries().stream().filter(entry -> entry.key().equals("rules") && !condition.isEmpty()).findFirst()
                .map(rules -> insertAt(policy, rules.value().at()))
                .orElseGet(() -> policy.stripTrailing() + "\n" + asKey() + "\n");
    }

    private String asKey() {
        return condition.isEmpty() ? "protect: " + action : "rules:\n  " + toYaml(name, 2);
    }

    private String insertAt(String policy, Yaml.Position list) {
        String unique = name;
        for (int number = 2; policy.contains(unique); number++) {
            unique = name + " " + number;
        }
        int lineStart = 0;
        for (int line = 1; line < list.line(); line++) {
            lineStart = policy.indexOf('\n', lineStart) + 1;
        }
        int indent = list.column() - 1;
        int at = policy.offsetByCodePoints(lineStart, indent);
        StringBuilder text = new StringBuilder(policy);
        return (policy.startsWith("[", at)
                ? text.insert(at + 1,
                        "{ name: %s, when: %s, then: %s }, ".formatted(quoteYamlScalar(unique),
                                quoteYamlScalar(condition), action))
                : text.insert(at, toYaml(unique, indent) + "\n" + " ".repeat(indent))).toString();
    }

    /** A folded scalar needs no escapes, and YAML reads each of its line breaks as the space that it replaces. */
    private String toYaml(String ruleName, int indent) {
        String folded = condition.replaceAll("(?<! ) (?=&& |\\|\\| )", "\n    ");
        return ("- name: " + quoteYamlScalar(ruleName) + "\n  when: >-\n    " + folded
                + (freesSpace() ? "\n  until: pool.used < 0.70" : "") + "\n  then: " + action).replace("\n",
                        "\n" + " ".repeat(indent));
    }

    private static String quoteYamlScalar(String text) {
        return text.matches("[a-z][a-z0-9 ./-]*") && !text.equals("null") ? text : "'" + text.replace("'", "''") + "'";
    }
}

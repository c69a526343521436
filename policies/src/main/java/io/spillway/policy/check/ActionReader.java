package io.spillway.policy.check;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.spillway.policy.DurationText;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.language.Suggestion;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;

/**
 * Parses a rule's {@code then}.
 *
 * @param knownTargets empty to accept any target
 * @param knownStoragePolicies empty to accept any storage policy
 */
record ActionReader(Optional<Set<String>> knownTargets, Optional<Set<String>> knownStoragePolicies,
        Problems problems) {
    private static final List<String> ACTIONS = List.of("tier", "store", "hold", "recall", "expire", "retain");
    private static final Set<String> RESERVED_KEYS = Set.of("replicate", "budget", "window");
    private static final String REMEDY = "write one action, as in \"then: { tier: NAME, keep: { local: 7d } }\","
            + " \"then: { store: NAME }\", \"then: { expire: {} }\", \"then: { hold: {} }\" or"
            + " \"then: { recall: {} }\"";

    private static final String PAIR_REMEDY = "write \"tier: NAME\", or two names for a copy in each, as in \"tier:"
            + " [NEAR, FAR]\"";

    static final String HOLD_REMEDY = "write \"hold: { copy: true }\" for objects that stay local and are protected, or"
            + " \"hold: { copy: false }\" for objects that must not leave the site";
    /** The name of another site. */
    static final Pattern SITE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

    /** Matches the storage policy names that a configuration allows. */
    private static final Pattern STORAGE_POLICY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");

    static String remedy() {
        return REMEDY;
    }

    Optional<Action> read(Yaml node, Function<String, Compiled> language) {
        return Fields
                .of("\"then\"", node, Set.of("tier", "keep", "store", "hold", "recall", "expire", "retain"),
                        RESERVED_KEYS,
                        problems)
                .flatMap(then -> ACTIONS.stream().filter(then::has).toList().equals(List.of("retain"))
                        && !then.has("keep")
                                ? then.optional("retain").flatMap(new RetentionReader(language, problems)::read)
                                : readAction(then));
    }

    /** Reads the one action among the fields. */
    Optional<Action> readAction(Fields then) {
        List<String> written = ACTIONS.stream().filter(then::has).toList();
        if (then.has("keep") && then.has("store")) {
            problems.add(then.at("keep"), "\"keep\" does not go with \"store\"",
                    "leave \"keep\" out; the bytes stay here, on the disks of the storage policy");
        } else if (then.has("keep") && !then.has("tier")) {
            problems.add(then.at("keep"), "\"keep\" is used without \"tier\"",
                    "name the target too, as in \"then: { tier: NAME, keep: { local: 7d } }\"");
        }
        if (written.size() > 1) {
            problems.add(then.at(written.get(1)), "\"" + written.get(0) + "\" and \"" + written.get(1)
                    + "\" are both in one rule", "give each action a rule of its own; their order decides");
            return Optional.empty();
        }
        if (written.isEmpty()) {
            if (then.isEmpty()) {
                problems.add(then.at(), "\"then\" has no action", REMEDY);
            }
            return Optional.empty();
        }
        return switch (written.getFirst()) {
            case "hold" -> readHold(then);
            case "recall" -> readWithoutSettings(then, "recall", new Action.Recall());
            case "expire" -> readExpire(then);
            case "store" -> readStore(then);
            default -> readTier(then);
        };
    }

    /** Actions that take no settings are written with an empty mapping, so that settings can come later. */
    private Optional<Action> readWithoutSettings(Fields then, String name, Action action) {
        return then.optional(name).filter(node -> {
            boolean empty = node instanceof Yaml.Mapping mapping && mapping.entries().isEmpty();
            if (!empty) {
                problems.add(node.at(), "\"" + name + "\" takes no settings in this version", "write \"" + name
                        + ": {}\"");
            }
            return empty;
        }).map(_ -> action);
    }

    private Optional<Action> readHold(Fields then) {
        return then.optional("hold").flatMap(node -> Fields.of("\"hold\"", node, Set.of("copy"), Set.of(), problems))
                .flatMap(hold -> hold.has("copy")
                        ? hold.requiredText("copy", HOLD_REMEDY).flatMap(this::readCopy)
                        : Optional.of(new Action.Hold()));
    }

    private Optional<Action> readCopy(Yaml.Scalar written) {
        if (written.text().equalsIgnoreCase("true") || written.text().equalsIgnoreCase("false")) {
            return Optional.of(new Action.Hold(Optional.of(Boolean.valueOf(written.text()))));
        }
        problems.add(written.at(), "\"" + written.text() + "\" is neither true nor false", HOLD_REMEDY);
        return Optional.empty();
    }

    /** The replica that an expiry requires must outlive the object, so only another site qualifies. */
    private Optional<Action> readExpire(Fields then) {
        Optional<Fields> settings = then.optional("expire")
                .flatMap(node -> Fields.of("\"expire\"", node, Set.of("requires"), Set.of(), problems));
        if (settings.isEmpty() || !settings.get().has("requires")) {
            return settings.map(_ -> new Action.Expire());
        }
        return settings.get().optional("requires")
                .flatMap(node -> Fields.of("\"requires\"", node, Set.of("site", "tier", "target"), Set.of(), problems))
                .flatMap(this::readSite).map(site -> new Action.Expire(Optional.of(site)));
    }

    private Optional<String> readSite(Fields requires) {
        String remedy = "write the name of the other site, as in \"expire: { requires: { site: paris } }\"";
        Optional<String> copy = Stream.of("tier", "target").filter(requires::has).findFirst();
        if (copy.isPresent()) {
            problems.add(requires.at(copy.get()),
                    "a copy in a target is deleted together with its object, so it does not protect what expires",
                    "name another site, as in \"requires: { site: paris }\", or write \"expire: {}\"");
            return Optional.empty();
        }
        if (!requires.has("site")) {
            problems.add(requires.at(), "\"requires\" names nothing", remedy);
            return Optional.empty();
        }
        return requires.requiredText("site", remedy).flatMap(site -> {
            if (SITE.matcher(site.text()).matches()) {
                return Optional.of(site.text());
            }
            problems.add(site.at(), "\"" + site.text() + "\" cannot be a site", remedy);
            return Optional.empty();
        });
    }

    private Optional<Action> readStore(Fields then) {
        String remedy = "write the name of a storage policy, as in \"then: { store: archive-disks }\"";
        return then.requiredText("store", remedy).filter(written -> {
            if (!STORAGE_POLICY.matcher(written.text()).matches()) {
                problems.add(written.at(), "\"" + written.text() + "\" cannot name a storage policy", remedy);
                return false;
            }
            Optional<Set<String>> others = knownStoragePolicies.filter(names -> !names.contains(written.text()));
            others.ifPresent(names -> problems.add(written.at(), "unknown storage policy \"" + written.text() + "\"",
                    Suggestion.remedyFor(written.text(), names)
                            + " (\"storage-policies\" in the configuration makes others)"));
            return others.isEmpty();
        }).map(written -> new Action.Store(written.text()));
    }

    /** Reads "tier" with its "keep". */
    private Optional<Action> readTier(Fields then) {
        Optional<List<String>> targets = then.optional("tier").flatMap(node -> node instanceof Yaml.Sequence both
                ? readPair(then, both)
                : then.text("\"tier\"", node, PAIR_REMEDY).filter(this::isKnown).map(target -> List.of(target.text())));
        Optional<Duration> keep = then.has("keep")
                ? then.optional("keep").flatMap(this::readKeepLocal)
                : Optional.of(Duration.ZERO);
        return targets.flatMap(names -> keep.map(local -> Action.Tier.toPair(names, local)));
    }

    private Optional<List<String>> readPair(Fields then, Yaml.Sequence written) {
        List<Yaml.Scalar> targets = written.items().stream()
                .flatMap(item -> then.text("a target", item, PAIR_REMEDY).stream()).toList();
        if (written.items().size() > 2) {
            problems.add(written.items().get(2).at(), "more than two targets",
                    "name two: each has a copy of every object, and the price of each is paid");
        } else if (written.items().size() < 2) {
            problems.add(written.at(), "a list of targets must have exactly two", PAIR_REMEDY);
        } else if (targets.size() == 2 && targets.getFirst().text().equals(targets.getLast().text())) {
            problems.add(targets.getLast().at(), "target \"" + targets.getLast().text()
                    + "\" is named twice, and two copies in one target are lost together",
                    "name another one, or write \"tier: " + targets.getLast().text() + "\"");
        } else if (targets.size() == 2 && targets.stream().filter(this::isKnown).count() == 2) {
            return Optional.of(targets.stream().map(Yaml.Scalar::text).toList());
        }
        return Optional.empty();
    }

    boolean isKnown(Yaml.Scalar target) {
        if (target.text().contains("+")) {
            problems.add(target.at(), "\"" + target.text() + "\" is not a valid target name",
                    "for copies in two targets write \"tier: [" + target.text().replace("+", ", ") + "]\"");
            return false;
        }
        if (knownTargets.isEmpty() || knownTargets.get().contains(target.text())) {
            return true;
        }
        problems.add(target.at(), "unknown target \"" + target.text() + "\"", Suggestion.remedyFor(target.text(),
                knownTargets.get()) + " (\"spillway target add\" makes one)");
        return false;
    }

    Optional<Duration> readKeepLocal(Yaml node) {
        return Fields.of("\"keep\"", node, Set.of("local"), Set.of(), problems).flatMap(
                keep -> keep.requiredText("local", DurationText.SYNTAX_HINT))
                .flatMap(written -> TimesReader.duration(written, problems));
    }
}

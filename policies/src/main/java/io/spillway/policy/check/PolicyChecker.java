package io.spillway.policy.check;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.spillway.policy.Budget;
import io.spillway.policy.CapacityPolicy;
import io.spillway.policy.Policy;
import io.spillway.policy.Protection;
import io.spillway.policy.Rule;
import io.spillway.policy.Rule.Action;
import io.spillway.policy.Schedule;
import io.spillway.policy.Window;
import io.spillway.policy.language.ConditionLanguage;
import io.spillway.policy.language.TargetPrices;
import io.spillway.policy.scope.Glob;
import io.spillway.policy.scope.Scope;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problem;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;
import io.spillway.policy.yaml.YamlReader;
import io.spillway.policy.yaml.YamlReader.MalformedYamlException;

/** Checks the text of policies. Safe for many threads; making one costs some tens of milliseconds, so keep it. */
public final class PolicyChecker {
    /** The account that every node has from its beginning. */
    private static final String DEFAULT_ACCOUNT = "default";
    private static final Set<String> KEYS = Set.of("apiVersion", "policy", "applies", "zone", "run", "window",
            "budget", "minStay", "brake", "replicate", "order", "protect", "rules");
    private static final Set<String> RESERVED_KEYS = Set.of("priority", "timeline", "expire");
    /** The limit exists because each bucket pattern is compared with every pattern of every other policy. */
    private static final int MAX_CONTAINERS = 100;
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,62}");
    private static final Pattern BRAKE = Pattern.compile("([1-9][0-9]?|100) ?%");
    private static final Pattern ACCOUNT = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");
    private static final String APPLIES_REMEDY = "write \"applies: { account: NAME, containers: [\"raw-*\"] }\"";

    private final ConditionLanguage language = new ConditionLanguage();

    /**
     * Parses and validates a policy. Invalid YAML gives one problem; otherwise all detectable problems are reported
     * together.
     *
     * @param knownTargets the targets that rules may tier to
     */
    public CheckResult check(String text, Set<String> knownTargets, TargetPrices prices) {
        return checkNew(text, Optional.of(knownTargets), Optional.empty(), prices);
    }

    /** Checks a policy against the known targets and storage policies. */
    public CheckResult check(String text, KnownNames known, TargetPrices prices) {
        return checkNew(text, Optional.of(known.targets()), Optional.of(known.storagePolicies()), prices);
    }

    /** The names to which rules may move objects. */
    public record KnownNames(Set<String> targets, Set<String> storagePolicies) {
        public KnownNames {
            targets = Set.copyOf(targets);
            storagePolicies = Set.copyOf(storagePolicies);
        }
    }

    /** Checks a policy without prices. */
    public CheckResult check(String text, Set<String> knownTargets) {
        return check(text, knownTargets, TargetPrices.NONE);
    }

    /** Checks a policy without prices, accepting any target name. */
    public CheckResult check(String text) {
        return check(text, TargetPrices.NONE);
    }

    /** Checks a policy, accepting any target name. */
    public CheckResult check(String text, TargetPrices prices) {
        return checkNew(text, Optional.empty(), Optional.empty(), prices);
    }

    /** Also refuses what earlier releases accepted, and what a stored policy may therefore go on saying. */
    private CheckResult checkNew(String text, Optional<Set<String>> knownTargets,
            Optional<Set<String>> knownStoragePolicies, TargetPrices prices) {
        CheckResult result = check(text, knownTargets, knownStoragePolicies, prices);
        if (result instanceof CheckResult.Accepted(Policy policy) && policy.findAmbiguousHold().isPresent()) {
            Problems problems = new Problems();
            problems.add(readTop(text, (fields, _) -> Optional.of(fields.at("protect"))).orElseThrow(),
                    "rule \"" + policy.findAmbiguousHold().orElseThrow().name()
                            + "\" holds objects, and does not say whether \"protect\" may copy them",
                    ActionReader.HOLD_REMEDY);
            return new CheckResult.Rejected(problems.inOrder(text));
        }
        return result;
    }

    private CheckResult check(String text, Optional<Set<String>> knownTargets,
            Optional<Set<String>> knownStoragePolicies, TargetPrices prices) {
        Problems problems = new Problems();
        try {
            var actions = new ActionReader(knownTargets, knownStoragePolicies, problems);
            Optional<Policy> policy = read(YamlReader.read(text),
                    zone -> new RulesReader(condition -> language.compile(condition, prices, zone), actions, problems),
                    new ProtectionReader(actions, problems), problems);
            if (policy.isPresent() && problems.isEmpty()) {
                return new CheckResult.Accepted(policy.get());
            }
        } catch (MalformedYamlException e) {
            problems.add(e.position(), String.valueOf(e.getMessage()), e.remedy());
        }
        return new CheckResult.Rejected(problems.inOrder(text));
    }

    /**
     * Reads the text of a policy in force again. It passed a check when it was applied; if it does not pass this one,
     * the policy protects what it governs, instead of dropping out.
     *
     * @param name under which the policy is in force
     */
    public LoadedPolicy reread(String name, String text, KnownNames known, TargetPrices prices) {
        return switch (check(text, Optional.of(known.targets()), Optional.of(known.storagePolicies()), prices)) {
            case CheckResult.Accepted(Policy policy) -> new LoadedPolicy.Valid(policy);
            case CheckResult.Rejected(List<Problem> problems) ->
                new LoadedPolicy.Frozen(Policy.holdAll(name, scopeOf(text), readTop(text, PolicyChecker::readSite),
                        readTop(text, PolicyChecker::readStrictOrder).isPresent())
                        .with(readTop(text, PolicyChecker::protection).orElse(Protection.NONE)), problems);
        };
    }

    /** Returns the policy's scope, or all buckets if that is unreadable, so that no bucket loses its holds. */
    private static Scope scopeOf(String text) {
        Problems problems = new Problems();
        try {
            return Fields.of("a policy", YamlReader.read(text), KEYS, RESERVED_KEYS, new Problems()).flatMap(
                    policy -> policy.optional("applies")).flatMap(node -> readScope(node, problems)).filter(
                            _ -> problems.isEmpty())
                    .orElse(Scope.EVERYTHING);
        } catch (MalformedYamlException _) {
            return Scope.EVERYTHING;
        }
    }

    /** A frozen policy keeps its history, which would otherwise be destroyed. */
    private static Optional<Protection> protection(Fields policy, Problems problems) {
        return Optional
                .of(new ProtectionReader(new ActionReader(Optional.empty(), Optional.empty(), problems), problems)
                        .read(policy));
    }

    /** A field at the top of a policy whose rules this release refuses. */
    private static <T> Optional<T> readTop(String text, BiFunction<Fields, Problems, Optional<T>> field) {
        try {
            return Fields.of("a policy", YamlReader.read(text), KEYS, RESERVED_KEYS, new Problems())
                    .flatMap(policy -> field.apply(policy, new Problems()));
        } catch (MalformedYamlException _) {
            return Optional.empty();
        }
    }

    private Optional<Policy> read(Yaml root, Function<ZoneId, RulesReader> reader, ProtectionReader protection,
            Problems problems) {
        return Fields.of("a policy", root, KEYS, RESERVED_KEYS, problems).flatMap(fields -> {
            fields.requireVersion();
            Optional<String> name = readName(fields, problems);
            Optional<Scope> applies = fields.required("applies", APPLIES_REMEDY).flatMap(
                    node -> readScope(node, problems));
            TimesReader times = TimesReader.of(fields, problems);
            Schedule run = times.readSchedule(fields);
            Window window = times.readWindow(fields);
            Budget budget = new BudgetReader(times.zone(), problems).read(fields);
            Duration minStay = times.readMinStay(fields);
            int brake = readBrake(fields, problems);
            Optional<String> replicate = readSite(fields, problems);
            boolean strict = readStrictOrder(fields, problems).isPresent();
            Protection protect = protection.read(fields);
            List<Rule> rules = fields.has("protect") && !fields.has("rules")
                    ? List.of()
                    : fields.requiredList("rules", RulesReader.example()).map(reader.apply(times.zone())::read)
                            .orElse(List.of());
            rules.stream().filter(rule -> rule.pressure() == null && !Satisfiability.isUnsatisfiable(rule.when())
                    && Satisfiability.isUnsatisfiable(rule.withMinStay(minStay).when()))
                    .findFirst().ifPresent(rule -> problems.add(fields.at("minStay"), "with this \"minStay\", rule \""
                            + rule.name() + "\" can never match", "shorten it, or correct the rule"));
            replicate.filter(site -> rules.stream().anyMatch(
                    rule -> rule.then().equals(new Action.Expire(Optional.of(site)))))
                    .ifPresent(site -> problems.add(fields.at("replicate"), "\"replicate: " + site
                            + "\" contradicts \"requires: { site: " + site
                            + " }\": a site that gets the changes of a bucket deletes what is deleted here",
                            "leave \"replicate\" out; site " + site + " then keeps what it has"));
            Optional<Policy> policy = name.isEmpty() || applies.isEmpty() || (rules.isEmpty() && !protect.isOn())
                    ? Optional.empty()
                    : Optional
                            .of(new Policy(name.get(), applies.get(), replicate, strict, run, window, budget, minStay,
                                    brake, protect, rules.stream().map(
                                            rule -> rule.withUnicodeMatching().withMinStay(minStay)).toList()));
            if (problems.isEmpty() && policy
                    .filter(read -> read.applies().capacityOverlay() && !CapacityPolicy.onlyFreesSpace(read))
                    .isPresent()) {
                problems.add(fields.at("applies"), "a policy for all accounts can only free space",
                        "give it a rule on pool.used or pool.free, and holds at most; other rules, \"protect\" and"
                                + " \"replicate\" need one account");
            }
            return policy;
        });
    }

    private static int readBrake(Fields fields, Problems problems) {
        String remedy = "write a whole percentage from 1% to 100%, as in \"brake: 20%\"";
        return fields.optionalText("brake", remedy).flatMap(written -> {
            if (BRAKE.matcher(written.text()).matches()) {
                return Optional.of(Integer.parseInt(written.text().replace("%", "").strip()));
            }
            problems.add(written.at(), "\"" + written.text() + "\" is not a valid percentage", remedy);
            return Optional.empty();
        }).orElse(Policy.DEFAULT_BRAKE_PERCENT);
    }

    private static Optional<String> readSite(Fields fields, Problems problems) {
        String remedy = "write the name of the other site, as in \"replicate: cloud\"; spillway site status shows it";
        return fields.optionalText("replicate", remedy).flatMap(written -> {
            if (ActionReader.SITE.matcher(written.text()).matches()) {
                return Optional.of(written.text());
            }
            problems.add(written.at(), "\"" + written.text() + "\" cannot be a site", remedy);
            return Optional.empty();
        });
    }

    /** Reads {@code order: strict}. Without it, small objects may overtake large ones during site replication. */
    private static Optional<String> readStrictOrder(Fields fields, Problems problems) {
        String remedy = "write \"order: strict\" beside \"replicate: NAME\", or leave it out: large objects hold up"
                + " no small ones"
                + " then";
        return fields.optionalText("order", remedy).filter(written -> {
            if (!written.text().equals("strict")) {
                problems.add(written.at(), "\"" + written.text() + "\" is not a valid order", remedy);
            } else if (!fields.has("replicate")) {
                problems.add(written.at(),
                        "\"order\" applies only to replicated buckets, and this policy replicates none", remedy);
            } else {
                return true;
            }
            return false;
        }).map(written -> written.text());
    }

    private static Optional<String> readName(Fields fields, Problems problems) {
        String remedy = "use up to 63 of a-z 0-9 - and begin with a letter or digit, as in \"policy: archive-media\"";
        return fields.requiredText("policy", remedy).flatMap(scalar -> {
            if (NAME.matcher(scalar.text()).matches()) {
                return Optional.of(scalar.text());
            }
            problems.add(scalar.at(), "\"" + scalar.text() + "\" cannot name a policy", remedy);
            return Optional.empty();
        });
    }

    private static Optional<Scope> readScope(Yaml node, Problems problems) {
        return Fields.of("\"applies\"", node, Set.of("account", "containers"), Set.of(), problems).flatMap(fields -> {
            Optional<String> account = fields.has("account")
                    ? fields.optionalText("account", APPLIES_REMEDY).flatMap(scalar -> readAccount(scalar, problems))
                    : Optional.of(DEFAULT_ACCOUNT);
            List<Glob> globs = fields.requiredList("containers", APPLIES_REMEDY).map(
                    items -> readGlobs(fields, items, problems)).orElse(List.of());
            return account.filter(_ -> !globs.isEmpty())
                    .map(name -> new Scope(name, globs, name.equals(Scope.ANY_ACCOUNT)));
        });
    }

    private static Optional<String> readAccount(Yaml.Scalar scalar, Problems problems) {
        if (scalar.text().equals(Scope.ANY_ACCOUNT) || ACCOUNT.matcher(scalar.text()).matches()) {
            return Optional.of(scalar.text());
        }
        problems.add(scalar.at(), "\"" + scalar.text() + "\" cannot be an account",
                "use the account's name: 1 to 64 of a-z 0-9 . _ -");
        return Optional.empty();
    }

    private static List<Glob> readGlobs(Fields fields, List<Yaml> items, Problems problems) {
        if (items.size() > MAX_CONTAINERS) {
            problems.add(items.get(MAX_CONTAINERS).at(), "more than " + MAX_CONTAINERS + " names of buckets",
                    "use the wildcards * and ?, or write a second policy");
            return List.of();
        }
        List<Glob> globs = new ArrayList<>();
        for (Yaml item : items) {
            fields.text("a bucket", item, APPLIES_REMEDY).ifPresent(scalar -> {
                if (Glob.isLegal(scalar.text())) {
                    globs.add(new Glob(scalar.text()));
                } else {
                    problems.add(scalar.at(), "\"" + scalar.text() + "\" cannot match a bucket",
                            "use a-z 0-9 . - and the wildcards * (any run of characters) and ? (any one)");
                }
            });
        }
        return List.copyOf(globs);
    }

    /** An active policy as this release parses it. */
    public sealed interface LoadedPolicy {
        Policy policy();

        /** The policy is valid, and applies in full. */
        record Valid(Policy policy) implements LoadedPolicy {}

        /**
         * This release refuses the text. The policy keeps its name and its containers, and holds every object there:
         * nothing moves until somebody puts a corrected version in force.
         *
         * @param problems why, at least one, in the order of the text
         */
        record Frozen(Policy policy, List<Problem> problems) implements LoadedPolicy {
            public Frozen {
                problems = List.copyOf(problems);
            }
        }
    }
}

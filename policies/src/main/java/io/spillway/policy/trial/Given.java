package io.spillway.policy.trial;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;
import io.spillway.policy.fact.FolderTotals;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a policy test case, under {@code given}.
 *
 * @param activeCapacityRules the capacity rules whose high watermark the given pool level has crossed
 */
record Given(Facts facts, Set<String> activeCapacityRules) {
    private static final Set<String> KEYS = Set.of("key", "size", "created", "read", "reads", "bucket", "tags",
            "versions", "replaced",
            "marker", "locked", "mtime", "metadata", "others", "pool");
    private static final String READS_REMEDY = "write the times of the reads, as in \"reads: [2026-01-05,"
            + " 2026-01-06T08:00:00Z]\"";
    private static final String OTHERS_REMEDY = "write the other objects of its folders, as in"
            + " \"others: [{ key: apollo/b.mov, size: 1GiB, created: 2026-01-01, read: 2026-02-01 }]\"";
    private static final String POOL_REMEDY = "write \"pool: { used: 0.9 }\", \"pool: { used: 90% }\" or \"pool: {"
            + " free: 100GiB }\"";

    static Optional<Given> read(Yaml node, Policy policy, Problems problems) {
        return Fields.of("\"given\"", node, KEYS, Set.of(), problems).map(given -> {
            Facts facts = facts(given, PolicyCases.text(given, "bucket").orElse(null), policy, problems);
            List<Facts> objects = new ArrayList<>(facts.place().equals(Rank.CURRENT) ? List.of(facts) : List.of());
            for (Yaml item : list(given, "others", OTHERS_REMEDY)) {
                Fields.of("another object", item, Set.of("key", "size", "created", "read"), Set.of(), problems)
                        .filter(other -> other.required("key", OTHERS_REMEDY).isPresent()
                                && other.required("created", OTHERS_REMEDY).isPresent())
                        .ifPresent(other -> objects.add(facts(other, facts.container(), policy, problems)));
            }
            var folders = new FolderTotals(policy.folderDepths());
            objects.forEach(folders::add);
            return new Given(folders.addTo(facts), given.optional("pool")
                    .flatMap(pool -> Fields.of("\"pool\"", pool, Set.of("used", "free"), Set.of(), problems))
                    .map(pool -> findActiveCapacityRules(pool, policy, problems)).orElse(Set.of()));
        });
    }

    private static Facts facts(Fields given, @Nullable String bucket, Policy policy, Problems problems) {
        List<Instant> reads = list(given, "reads", READS_REMEDY).stream()
                .flatMap(item -> given.text("a read", item, READS_REMEDY).flatMap(given::instant).stream())
                .sorted(Comparator.reverseOrder()).toList();
        Facts facts = new Facts(policy.applies().account(), bucket,
                PolicyCases.text(given, "key").orElse(null), given.has("size") ? size(given) : null,
                instant(given, "created"), instant(given, "read"),
                given.optional("tags").map(tags -> pairs("tags", tags, problems)).orElse(null))
                .withMtime(instant(given, "mtime"))
                .withMetadata(given.optional("metadata").map(all -> pairs("metadata", all, problems)).orElse(null))
                .withLockedUntil(instant(given, "locked")).withRank(place(given, problems)).withReads(reads);
        return facts.latestRead(1).map(facts::withLastRead).orElse(facts);
    }

    private static @Nullable Instant instant(Fields given, String key) {
        return given.has(key) ? given.instant(key).orElse(null) : null;
    }

    private static List<Yaml> list(Fields given, String key, String remedy) {
        return given.optional(key).flatMap(node -> node instanceof Yaml.Sequence(_, List<Yaml> items)
                ? Optional.of(items)
                : given.requiredList(key, remedy)).orElse(List.of());
    }

    private static Set<String> findActiveCapacityRules(Fields pool, Policy policy, Problems problems) {
        Map<CapacityTrigger.Fact, Double> levels = new EnumMap<>(CapacityTrigger.Fact.class);
        pool.optionalText("used", POOL_REMEDY).ifPresent(used -> {
            String text = used.text();
            if (text.matches("0([.][0-9]{1,9})?|1([.]0+)?|([0-9]{1,2}([.][0-9]{1,9})?|100) ?%")) {
                levels.put(CapacityTrigger.Fact.USED, Double.parseDouble(text.replaceFirst(" ?%", "e-2")));
            } else {
                problems.add(used.at(), "\"" + text + "\" is neither a fraction from 0 to 1 nor a percentage",
                        POOL_REMEDY);
            }
        });
        if (pool.has("free")) {
            pool.size("free").ifPresent(free -> levels.put(CapacityTrigger.Fact.FREE, (double) free));
        }
        Set<String> activeCapacityRules = new HashSet<>();
        for (Rule rule : policy.rules()) {
            if (rule.pressure() instanceof CapacityTrigger(CapacityTrigger.Watermark from, _, _)) {
                Double level = levels.get(from.fact());
                if (!pool.has(from.fact().name().toLowerCase(Locale.ROOT))) {
                    problems.add(pool.at(),
                            "rule \"" + rule.name() + "\" compares " + from.fact().written() + ", which is not given",
                            POOL_REMEDY);
                } else if (level != null && from.relation().holds(Double.compare(level, from.value()))) {
                    activeCapacityRules.add(rule.name());
                }
            }
        }
        return activeCapacityRules;
    }

    /** A case that says nothing of versions is about a current one. */
    private static Rank place(Fields given, Problems problems) {
        String remedy = "write \"versions: 3, replaced: 2026-01-02\" for an old version: its place, newest"
                + " first, and when"
                + " the next newer one was written";
        Optional<Yaml.Scalar> number = given.optionalText("versions", remedy);
        Optional<Instant> replaced = given.has("replaced") ? given.instant("replaced") : Optional.empty();
        long place = number.map(Yaml.Scalar::text).filter(text -> text.matches("[1-9][0-9]{0,8}")).map(Long::valueOf)
                .orElse(replaced.isPresent() ? 2L : 1L);
        if (number.filter(text -> !text.text().equals(Long.toString(place))).isPresent()
                || given.has("versions") && place > 1 != given.has("replaced")) {
            problems.add(given.at("versions"), "this is not a valid position among versions", remedy);
        }
        return new Rank(place, replaced.orElse(null), given.optionalText("marker", "write \"marker: true\"").filter(
                text -> text.text().equals("true")).isPresent());
    }

    private static Map<String, String> pairs(String what, Yaml node, Problems problems) {
        String remedy = "write %1$s as \"%1$s: { project: apollo }\", or \"%1$s: {}\" for none".formatted(what);
        Map<String, String> pairs = new HashMap<>();
        if (node instanceof Yaml.Mapping(_, List<Yaml.Entry> entries)) {
            for (Yaml.Entry entry : entries) {
                if (entry.value() instanceof Yaml.Scalar value) {
                    pairs.put(entry.key(), value.empty() ? "" : value.text());
                } else {
                    problems.add(entry.value().at(),
                            "a value in \"" + what + "\" has to be a text, this is " + entry.value().kind(), remedy);
                }
            }
        } else {
            problems.add(node.at(), "\"" + what + "\" has to be a mapping, this is " + node.kind(), remedy);
        }
        return pairs;
    }

    /** A plain number is a size in bytes, as in listings. */
    private static @Nullable Long size(Fields given) {
        return given.optionalText("size", PolicyCases.EXAMPLE).map(Yaml.Scalar::text)
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::valueOf).or(() -> given.size("size")).orElse(null);
    }
}

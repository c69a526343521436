package io.spillway.policy.language;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import io.spillway.policy.CapacityTrigger;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Facts.NamedFact;
import io.spillway.policy.fact.Facts.TextFact;
import io.spillway.policy.fact.Folder;
import io.spillway.policy.fact.ObjectDate.Origin;

/** The names that a condition may use in this version, and those that it may use in a later one. */
final class Vocabulary {
    static final String SIZE = "object.size";
    static final String CREATED = "object.created";
    static final String TAGS = "object.tags";
    static final String TAG = "tag";
    static final String WORTHWHILE = "worthwhile";

    static final String NOW = "now";
    static final String FOLDER = "folder";
    static final String READS = "object.reads";
    static final String YEARS = "years";
    static final String MONTHS = "months";
    static final String END_OF_YEAR = "endOfYear";

    /** The depth of each {@code folder(N).size}. */
    static final Map<String, Integer> FOLDER_SIZES = IntStream.rangeClosed(1, Folder.MAX_DEPTH).boxed()
            .collect(Collectors.toUnmodifiableMap(depth -> Folder.fact(depth, "size"), depth -> depth));
    static final Map<String, Origin> FOLDER_TIMES = FOLDER_SIZES.values().stream()
            .flatMap(
                    depth -> Stream.of(ElapsedFact.AGE, ElapsedFact.IDLE).map(fact -> new Origin.OfFolder(depth, fact)))
            .collect(Collectors.toUnmodifiableMap(Origin::written, origin -> origin));

    private static final Map<String, CelType> NAMED = Map.ofEntries(
            Map.entry(NOW, SimpleType.TIMESTAMP),
            Map.entry(SIZE, SimpleType.INT),
            Map.entry(CREATED, SimpleType.TIMESTAMP),
            Map.entry(TAGS, MapType.create(SimpleType.STRING, SimpleType.STRING)),
            Map.entry(Facts.MTIME, SimpleType.TIMESTAMP),
            Map.entry(Facts.METADATA, MapType.create(SimpleType.STRING, SimpleType.STRING)),
            Map.entry(ElapsedFact.FILE_AGE.written(), SimpleType.DURATION),
            Map.entry(Facts.LOCKED, SimpleType.BOOL),
            Map.entry(ElapsedFact.AGE.written(), SimpleType.DURATION),
            Map.entry(ElapsedFact.IDLE.written(), SimpleType.DURATION),
            Map.entry(ElapsedFact.NONCURRENT_AGE.written(), SimpleType.DURATION),
            Map.entry(FlagFact.CURRENT.written(), SimpleType.BOOL),
            Map.entry(FlagFact.DELETE_MARKER.written(), SimpleType.BOOL),
            Map.entry(Facts.VERSION_POSITION, SimpleType.INT),
            Map.entry(NamedFact.KEY.written(), SimpleType.STRING),
            Map.entry(NamedFact.NAME.written(), SimpleType.STRING),
            Map.entry(NamedFact.EXTENSION.written(), SimpleType.STRING),
            Map.entry(NamedFact.CONTAINER.written(), SimpleType.STRING),
            Map.entry(NamedFact.ACCOUNT.written(), SimpleType.STRING),
            Map.entry(CapacityTrigger.Fact.USED.written(), SimpleType.DOUBLE),
            Map.entry(CapacityTrigger.Fact.FREE.written(), SimpleType.INT));

    static final Map<String, CelType> FACTS = facts();

    static final Map<String, Long> CONSTANTS = Map.of("KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB",
            1L << 40);

    static final Set<String> FUNCTIONS = Set.of(
            "days",
            YEARS,
            MONTHS,
            END_OF_YEAR,
            READS,
            "duration",
            "timestamp",
            "startsWith",
            "endsWith",
            "contains",
            "matches",
            "size",
            "int",
            "double",
            "string",
            TAG,
            WORTHWHILE);

    static final Set<String> RESERVED_FACTS = Set.of(
            "object.contentType",
            "object.storageClass");

    private Vocabulary() {}

    private static Map<String, CelType> facts() {
        Map<String, CelType> facts = new HashMap<>(NAMED);
        FOLDER_SIZES.keySet().forEach(name -> facts.put(name, SimpleType.INT));
        FOLDER_TIMES.keySet().forEach(name -> facts.put(name, SimpleType.DURATION));
        return Map.copyOf(facts);
    }

    /** The facts and constants to offer to an author; one depth of folders stands for all. */
    static Set<String> suggestedNames() {
        return Stream.concat(FACTS.keySet().stream(), CONSTANTS.keySet().stream())
                .filter(name -> !name.startsWith(FOLDER) || name.startsWith(Folder.fact(1, "")))
                .collect(Collectors.toSet());
    }

    static Optional<ElapsedFact> elapsed(String name) {
        return Arrays.stream(ElapsedFact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<FlagFact> flag(String name) {
        return Arrays.stream(FlagFact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<CapacityTrigger.Fact> pool(String name) {
        return Arrays.stream(CapacityTrigger.Fact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<TextFact> text(String name) {
        return Arrays.stream(NamedFact.values()).filter(fact -> fact.written().equals(name)).findFirst()
                .map(TextFact.class::cast);
    }
}

package io.spillway.policy.language;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import io.spillway.policy.Pressure;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Facts.NamedFact;
import io.spillway.policy.fact.Facts.TextFact;

/** The names that a condition may use in this version, and those that it may use in a later one. */
final class Vocabulary {
    static final String SIZE = "object.size";
    static final String CREATED = "object.created";
    static final String TAGS = "object.tags";
    static final String TAG = "tag";
    static final String WORTHWHILE = "worthwhile";

    static final Map<String, CelType> FACTS = Map.ofEntries(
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
            Map.entry(Facts.PLACE, SimpleType.INT),
            Map.entry(NamedFact.KEY.written(), SimpleType.STRING),
            Map.entry(NamedFact.NAME.written(), SimpleType.STRING),
            Map.entry(NamedFact.EXTENSION.written(), SimpleType.STRING),
            Map.entry(NamedFact.CONTAINER.written(), SimpleType.STRING),
            Map.entry(NamedFact.ACCOUNT.written(), SimpleType.STRING),
            Map.entry(Pressure.Fact.USED.written(), SimpleType.DOUBLE),
            Map.entry(Pressure.Fact.FREE.written(), SimpleType.INT));

    static final Map<String, Long> CONSTANTS = Map.of("KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30, "TiB",
            1L << 40);

    static final Set<String> FUNCTIONS = Set.of(
            "days",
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

    static final Set<String> LATER_FACTS = Set.of(
            "object.contentType",
            "object.storageClass");

    private Vocabulary() {}

    static Optional<ElapsedFact> elapsed(String name) {
        return Arrays.stream(ElapsedFact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<FlagFact> flag(String name) {
        return Arrays.stream(FlagFact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<Pressure.Fact> pool(String name) {
        return Arrays.stream(Pressure.Fact.values()).filter(fact -> fact.written().equals(name)).findFirst();
    }

    static Optional<TextFact> text(String name) {
        return Arrays.stream(NamedFact.values()).filter(fact -> fact.written().equals(name)).findFirst()
                .map(TextFact.class::cast);
    }
}

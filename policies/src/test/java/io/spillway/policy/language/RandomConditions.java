package io.spillway.policy.language;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.Rank;

/** Conditions over the whole grammar, with facts and instants near their constants, so that both outcomes are frequent. */
public final class RandomConditions {
    public static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<String> KEYS = List.of("exports/a.MOV", "exports/b", "raw/2026/clip.mov", "a.tar.gz", "",
            "clip.mov/", "dir.d/name", "été/𝄞.Mov", ".hidden");
    private static final List<String> TEXTS = List.of("", "exports/", "mov", "a", "clip.mov", ".", "raw-video", "media",
            "gz", "été/𝄞");
    private static final List<String> RELATIONS = List.of("<", "<=", "==", "!=", ">=", ">");
    private static final List<String> STRINGS = List.of("object.key", "object.name", "object.extension", "container",
            "account");

    private static final List<String> TAGS = List.of("tag(\"project\")", "object.tags[\"stage\"]", "object.tags.stage",
            "tag(\"ab\")");

    private final RandomGenerator random;

    public RandomConditions(long seed) {
        random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    }

    public String condition(int depth) {
        if (depth == 0 || random.nextInt(6) == 0) {
            return leaf();
        }
        return switch (random.nextInt(3)) {
            case 0 -> "!(" + condition(depth - 1) + ")";
            case 1 -> "(" + condition(depth - 1) + " && " + condition(depth - 1) + ")";
            default -> "(" + condition(depth - 1) + " || " + condition(depth - 1) + ")";
        };
    }

    private String leaf() {
        return switch (random.nextInt(23)) {
            case 19, 20 -> compared("object.fileAge", "days(" + random.nextInt(4) + ")");
            case 21 ->
                compared("object.mtime", "timestamp(\"" + EPOCH.plus(Duration.ofDays(random.nextInt(3))) + "\")");
            case 22 -> pick(List.of("object.metadata.stage == \"mov\"", "\"project\" in object.metadata",
                    "object.metadata[\"project\"].startsWith(\"m\")", "object.mtime < object.created"));
            case 18 -> "object.locked";
            case 15 -> compared("object.noncurrentAge", "days(" + random.nextInt(4) + ")");
            case 16 -> compared("object.versions", "" + random.nextInt(5));
            case 17 -> pick(List.of("object.isCurrent", "object.isDeleteMarker", "object.isCurrent == false",
                    "true != object.isDeleteMarker", "object.versions in [1, 3]"));
            case 0, 1 -> compared("object.size", random.nextInt(4) + "*KiB");
            case 2 -> compared("object.age", "days(" + random.nextInt(4) + ")");
            case 3 -> compared("object.idle", "duration(\"" + 12 * random.nextInt(6) + "h\")");
            case 4 -> compared("object.created", "timestamp(\"" + EPOCH.plus(Duration.ofDays(random.nextInt(3)))
                    + "\")");
            case 5 -> pick(STRINGS) + "." + pick(List.of("startsWith", "endsWith", "contains")) + "(\"" + pick(TEXTS)
                    + "\")";
            case 6 -> compared(pick(STRINGS), "\"" + pick(TEXTS) + "\"");
            case 7 -> pick(STRINGS) + " in [\"" + pick(TEXTS) + "\", \"" + pick(TEXTS) + "\"]";
            case 8 -> "object.size in [" + random.nextInt(3) + "*KiB, 3072]";
            case 9 -> random.nextBoolean() ? "1 < 2" : "\"a\" == \"b\"";
            case 10 -> pick(List.of("object.size / (object.size - 1024) > 1", "object.size % 2 == 0",
                    "object.key.matches(\"^.*/[a-z]+\")", "size(object.name) > 4", "object.key == object.name",
                    "(object.size > 1024) == (container == \"media\")", "object.size in []",
                    "(object.size > 1024 ? container == \"media\" : object.extension == \"mov\")"));
            case 11 -> compared(pick(TAGS), "\"" + pick(TEXTS) + "\"");
            case 12 -> pick(List.of("\"stage\" in object.tags", "\"pro\" + \"ject\" in object.tags",
                    "object.extension in object.tags", "size(object.tags) > 0",
                    "object.tags == {\"stage\": \"mov\"}"));
            case 13 -> pick(List.of(pick(TAGS) + " in [\"mov\", \"media\"]", pick(TAGS) + ".contains(\"m\")",
                    pick(TAGS) + " == container", pick(TAGS) + " == " + pick(TAGS), "tag(object.extension) == \"a\""));
            default -> compared("object.idle", "days(1)");
        };
    }

    private String compared(String fact, String constant) {
        String relation = pick(RELATIONS);
        return random.nextBoolean() ? fact + " " + relation + " " + constant : constant + " " + relation + " " + fact;
    }

    public Facts facts() {
        return new Facts(missing() ? null : pick(List.of("media", "default")), missing()
                ? null
                : pick(List.of(
                        "raw-video", "media")),
                missing() ? null : pick(KEYS), missing() ? null : 512L * random.nextInt(9),
                missing() ? null : instant(), random.nextBoolean() ? null : instant(),
                missing() ? null : tags(),
                missing() ? null : pick(List.of(Instant.MIN, Instant.MAX, instant(), instant())),
                random.nextBoolean()
                        ? Rank.CURRENT
                        : new Rank(2 + random.nextInt(3), instant(), random.nextBoolean()),
                random.nextBoolean() ? null : instant(), missing() ? null : tags());
    }

    private Map<String, String> tags() {
        Map<String, String> tags = new HashMap<>();
        for (String key : List.of("project", "stage", "mov")) {
            if (random.nextBoolean()) {
                tags.put(key, pick(List.of("mov", "media", "", "a")));
            }
        }
        return tags;
    }

    /** Near the constants of conditions, and often exactly at one. */
    public Instant instant() {
        Instant whole = EPOCH.plus(Duration.ofHours(12L * random.nextInt(12)));
        return whole.plusNanos(random.nextInt(3) - 1L);
    }

    private boolean missing() {
        return random.nextInt(6) == 0;
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}

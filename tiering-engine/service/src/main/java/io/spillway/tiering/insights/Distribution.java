package io.spillway.tiering.insights;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

import io.spillway.cluster.api.transition.Candidates.Outline;
import io.spillway.policy.fact.Facts;
import io.spillway.tiering.insights.Histogram.Amount;
import io.spillway.tiering.insights.Histogram.Bar;
/** The histograms of one pass over the objects. Not thread-safe. */
final class Distribution {

    /** Characters that YAML rejects or that a reader cannot see. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Z}\\p{Cf}\\p{Cn}&&[^ ]]");

    private record Prefix(String bucket, String folder) {}

    private final Instant now;
    private final Ranges ages = Ranges.ofDays("age");
    private final Ranges idleTimes = Ranges.ofDays("idle");
    private final Ranges sizes = Ranges.ofBytes();
    private final Ranking<String> types;
    private final Ranking<Prefix> prefixes;

    Distribution(Instant now) {
        this(now, new Ranking<>(), new Ranking<>());
    }

    private Distribution(Instant now, Ranking<String> types, Ranking<Prefix> prefixes) {
        this.now = now;
        this.types = types;
        this.prefixes = prefixes;
    }

    void add(String bucket, Outline object) {
        ages.add(ChronoUnit.DAYS.between(object.created(), now), object);
        idleTimes.add(ChronoUnit.DAYS.between(object.lastRead().orElse(object.created()), now), object);
        sizes.add(object.size(), object);
        types.add(Facts.extensionOf(object.key()), object);
        prefixes.add(new Prefix(bucket, object.key().substring(0, object.key().indexOf('/') + 1)), object);
    }

    /** If false, the objects must be added to a {@link #secondPass}. */
    boolean isExact() {
        return types.isExact() && prefixes.isExact();
    }

    Distribution secondPass() {
        return new Distribution(now, types.secondPass(), prefixes.secondPass());
    }

    List<Histogram> histograms() {
        return List.of(ages.histogram(), idleTimes.histogram(), sizes.histogram(),
                types.histogram("type", Distribution::typeBar), prefixes.histogram("prefix", Distribution::prefixBar));
    }

    private static Bar typeBar(String extension, Map<String, Amount> places) {
        return new Bar(extension.isEmpty() ? "no extension" : "." + extension, Optional.empty(),
                "object.extension == " + literal(extension), places);
    }

    private static Bar prefixBar(Prefix prefix, Map<String, Amount> places) {
        Optional<String> bucket = Optional.of(prefix.bucket());
        return prefix.folder().isEmpty()
                ? new Bar(prefix.bucket() + " (top level)", bucket, "!object.key.contains(\"/\")", places)
                : new Bar(prefix.bucket() + "/" + prefix.folder(), bucket,
                        "object.key.startsWith(" + literal(prefix.folder()) + ")", places);
    }

    private static String literal(String text) {
        return INVISIBLE.matcher(Facts.quoted(text))
                .replaceAll(found -> "\\\\U%08x".formatted(found.group().codePointAt(0)));
    }
}

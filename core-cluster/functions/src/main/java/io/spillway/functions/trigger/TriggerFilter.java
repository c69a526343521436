package io.spillway.functions.trigger;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.api.transition.Candidates;
import io.spillway.functions.api.FunctionException;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.language.ConditionLanguage;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;

/**
 * A condition of the policy language on an object's key, size, tags and metadata. As in a policy, a comparison with a
 * missing tag does not match.
 */
public final class TriggerFilter {
    private static final Pattern STRINGS = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"|'(?:\\\\.|[^'\\\\])*+'");
    /** Facts that an event or an incoming PUT does not have. */
    private static final Pattern UNAVAILABLE = Pattern.compile(
            "(?<![\\w.])(?:account|now|folder|pool\\.\\w+|object\\.(?!(?:key|name|extension|size|tags"
                    + "|metadata)\\b)\\w+)");

    private final Predicate predicate;
    private final boolean usesSize;

    /** Loads CEL with the first filter. */
    private static final class Language {
        static final ConditionLanguage INSTANCE = new ConditionLanguage();
    }

    private TriggerFilter(Predicate predicate, boolean usesSize) {
        this.predicate = predicate;
        this.usesSize = usesSize;
    }

    /** A blank text matches every object. */
    public static TriggerFilter compile(String text) throws FunctionException {
        if (text.isBlank()) {
            return new TriggerFilter(Predicate.always(), false);
        }
        Predicate predicate = switch (Language.INSTANCE.compile(text)) {
            case Compiled.Ready ready -> ready.predicate();
            case Compiled.CapacityCondition _ -> throw unavailable("pool");
            case Compiled.Refused(var faults) -> throw new FunctionException(
                    "the filter is invalid: " + faults.getFirst().message() + "; " + faults.getFirst().remedy());
        };
        String names = STRINGS.matcher(text).replaceAll("").replaceAll("\\s*\\.\\s*", ".");
        Matcher unavailable = UNAVAILABLE.matcher(names);
        if (unavailable.find()) {
            throw unavailable(unavailable.group());
        }
        return new TriggerFilter(predicate, names.contains("object.size"));
    }

    private static FunctionException unavailable(String name) {
        return new FunctionException("a filter cannot use " + name + "; use object.key, object.name, object.extension,"
                + " object.size, object.metadata, object.tags, tag(\"KEY\") or container");
    }

    /** Whether the object matches; empty if that depends on a size that is not known. */
    public Optional<Boolean> test(ContainerName bucket, ObjectKey key, OptionalLong size, ObjectAttributes attributes,
            Tags tags) {
        Truth truth = test(facts(bucket, key, size).withTags(tags.pairs()).withMetadata(attributes.metadata()));
        return truth == Truth.UNKNOWN && usesSize && size.isEmpty()
                ? Optional.empty()
                : Optional.of(truth == Truth.TRUE);
    }

    /** Decides without reading the object; unknown if the filter needs its tags or metadata. */
    Truth test(ContainerName bucket, ObjectKey key, long size) {
        return test(facts(bucket, key, OptionalLong.of(size)));
    }

    boolean matches(ContainerName bucket, Candidates.Candidate object) {
        return test(facts(bucket, object.generation().key(), OptionalLong.of(object.generation().length()))
                .withTags(object.tags().pairs()).withMetadata(object.metadata())) == Truth.TRUE;
    }

    private Truth test(Facts facts) {
        return predicate.accept(new MemoryEvaluation(facts, Instant.EPOCH));
    }

    private static Facts facts(ContainerName bucket, ObjectKey key, OptionalLong size) {
        Facts facts = new Facts(null, bucket.value(), key.value(), null, null, null, null);
        return size.isPresent() ? facts.withSize(size.getAsLong()) : facts;
    }
}

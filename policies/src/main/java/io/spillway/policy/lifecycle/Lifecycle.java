package io.spillway.policy.lifecycle;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A bucket's lifecycle configuration as S3 knows it. {@link LifecycleReader} makes it of a document and has checked it.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/API_LifecycleRule.html">LifecycleRule</a>
 */
public record Lifecycle(List<LifecycleRule> rules) {
    /** The storage classes that transitions may name, cheapest last. */
    public static final List<String> STORAGE_CLASSES = List.of("STANDARD_IA", "INTELLIGENT_TIERING", "ONEZONE_IA",
            "GLACIER_IR", "GLACIER", "DEEP_ARCHIVE");

    public Lifecycle {
        rules = List.copyOf(rules);
    }

    /** The storage classes to which its rules move objects. */
    public List<String> storageClasses() {
        return rules.stream().flatMap(rule -> Stream.concat(rule.transitions().stream().map(Transition::storageClass),
                rule.noncurrentTransitions().stream().map(NoncurrentTransition::storageClass))).distinct().toList();
    }

    /** Returns this configuration without transitions to these storage classes. */
    public Lifecycle withoutTransitionsTo(Collection<String> storageClasses) {
        return storageClasses.isEmpty()
                ? this
                : new Lifecycle(rules.stream().map(rule -> new LifecycleRule(rule.id(), rule.enabled(), rule.filter(),
                        rule.expiration(),
                        rule.transitions().stream().filter(move -> !storageClasses.contains(move.storageClass()))
                                .toList(),
                        rule.noncurrentExpiration(),
                        rule.noncurrentTransitions().stream()
                                .filter(move -> !storageClasses.contains(move.storageClass()))
                                .toList(),
                        rule.abortAfter())).toList());
    }

    /** Counts the date-based actions that have started by {@code now}. */
    public long countDatesReached(Instant now) {
        return rules.stream().flatMap(rule -> Stream.concat(rule.expiration().stream()
                .filter(Expiration.Objects.class::isInstance)
                .map(expiration -> ((Expiration.Objects) expiration).when()),
                rule.transitions().stream().map(Transition::when)))
                .filter(when -> when instanceof When.Date(Instant midnight) && !midnight.isAfter(now)).count();
    }

    /**
     * One lifecycle rule.
     *
     * @param abortAfter the days after which an incomplete multipart upload is aborted
     */
    public record LifecycleRule(String id, boolean enabled, Filter filter, Optional<Expiration> expiration,
            List<Transition> transitions, Optional<NoncurrentExpiration> noncurrentExpiration,
            List<NoncurrentTransition> noncurrentTransitions, Optional<Integer> abortAfter) {
        public LifecycleRule {
            transitions = List.copyOf(transitions);
            noncurrentTransitions = List.copyOf(noncurrentTransitions);
        }
    }

    /**
     * Selects the objects that meet all conditions present.
     *
     * @param form the syntax that the document used, which responses repeat
     * @param larger the exclusive minimum size, in bytes
     * @param smaller the exclusive maximum size, in bytes
     */
    public record Filter(Form form, Optional<String> prefix, Map<String, String> tags, Optional<Long> larger,
            Optional<Long> smaller) {
        public Filter {
            tags = Map.copyOf(tags);
        }

        /** A {@code Filter}, or the {@code Prefix} of a rule that S3 took before there were filters. */
        public enum Form {
            FILTER, PREFIX
        }

        public int conditionCount() {
            return (int) Stream.of(prefix, larger, smaller).filter(Optional::isPresent).count() + tags.size();
        }

        public boolean hasSize() {
            return larger.isPresent() || smaller.isPresent();
        }

        boolean matches(String key, long size, Map<String, String> objectTags) {
            return key.startsWith(prefix.orElse("")) && objectTags.entrySet().containsAll(tags.entrySet())
                    && larger.map(than -> size > than).orElse(true) && smaller.map(than -> size < than).orElse(true);
        }
    }

    /** When something is done to a current version. */
    public sealed interface When {
        /** Acts at the first midnight UTC once the object is this many days old. */
        record Days(int days) implements When {}

        /** Acts on all existing and new objects from this midnight UTC on. */
        record Date(Instant midnight) implements When {}
    }

    public sealed interface Expiration {
        /** Deletes current versions. */
        record Objects(When when) implements Expiration {}

        /** Deletes delete markers that have no version behind them, or does nothing. */
        record LoneMarkers(boolean deleted) implements Expiration {}
    }

    public record Transition(When when, String storageClass) {}

    /**
     * @param days the days since the version became noncurrent
     * @param newer the number of newer noncurrent versions to keep
     */
    public record NoncurrentExpiration(int days, int newer) {}

    /** A transition of noncurrent versions; {@code days} and {@code newer} are as in {@link NoncurrentExpiration}. */
    public record NoncurrentTransition(int days, int newer, String storageClass) {}

    /** What S3 does with objects under 128 KiB where a rule moves objects and names no size. */
    public enum SmallObjects {
        /** Small objects are never transitioned. */
        STAY("all_storage_classes_128K"),
        /** Small objects are transitioned only to {@code GLACIER} or {@code DEEP_ARCHIVE}. */
        STAY_OUT_OF_WARM_CLASSES("varies_by_storage_class");

        private final String header;

        SmallObjects(String header) {
            this.header = header;
        }

        /** The value of the header {@code x-amz-transition-default-minimum-object-size}. */
        public String header() {
            return header;
        }

        public static Optional<SmallObjects> of(String header) {
            return Stream.of(values()).filter(value -> value.header.equals(header)).findFirst();
        }

        boolean allowsTransitionTo(String storageClass) {
            return this == STAY_OUT_OF_WARM_CLASSES
                    && (storageClass.equals("GLACIER") || storageClass.equals("DEEP_ARCHIVE"));
        }
    }
}

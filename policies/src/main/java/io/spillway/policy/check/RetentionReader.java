package io.spillway.policy.check;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.spillway.policy.Rule.Action;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.language.ConditionLanguage.Compiled;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.yaml.Fields;
import io.spillway.policy.yaml.Problems;
import io.spillway.policy.yaml.Yaml;

/** Reads the settings under {@code retain}. Neither has a default, since a lock cannot be undone. */
record RetentionReader(Function<String, Compiled> language, Problems problems) {
    /** The hundred years that S3 allows. */
    private static final Duration MAX_RETENTION = Duration.ofDays(36_500);
    private static final String MODE_REMEDY = "write \"mode: compliance\", which nobody can lift, or \"mode:"
            + " governance\", which privileged keys can";
    private static final String UNTIL_REMEDY = "count from object.created or object.mtime, as in \"until:"
            + " object.created + years(7)\" or"
            + " \"until: endOfYear(object.mtime) + years(10)\"";

    Optional<Action> read(Yaml node) {
        return Fields.of("\"retain\"", node, Set.of("mode", "until"), Set.of(), problems).flatMap(fields -> {
            Optional<Action.Retain.Mode> mode = fields.requiredText("mode", MODE_REMEDY).flatMap(this::mode);
            return fields.requiredText("until", UNTIL_REMEDY).flatMap(this::date)
                    .flatMap(date -> mode.map(chosen -> new Action.Retain(chosen, date)));
        });
    }

    private Optional<Action.Retain.Mode> mode(Yaml.Scalar written) {
        Optional<Action.Retain.Mode> mode = Stream.of(Action.Retain.Mode.values())
                .filter(known -> known.name().equalsIgnoreCase(written.text())).findFirst();
        if (mode.isEmpty()) {
            problems.add(written.at(), "\"" + written.text() + "\" is not an Object Lock mode", MODE_REMEDY);
        }
        return mode;
    }

    private Optional<ObjectDate> date(Yaml.Scalar written) {
        if (!(language.apply("now < "
                + written.text()) instanceof Compiled.Ready(Predicate.NowIs(Relation relation, ObjectDate date)))
                || relation != Relation.LESS || written.text().contains("||")
                || !date.from(Instant.EPOCH).isAfter(Instant.EPOCH)) {
            problems.add(written.at(), "\"" + written.text() + "\" is not a date after the object's own", UNTIL_REMEDY);
            return Optional.empty();
        }
        if (date.minOffset().compareTo(MAX_RETENTION) > 0) {
            problems.add(written.at(), "a retention lasts at most 100 years", "shorten it");
            return Optional.empty();
        }
        return Optional.of(date);
    }
}

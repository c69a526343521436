package io.spillway.policy.language;

import java.text.Normalizer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.FlagFact;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.Predicate.Condition;
import org.jspecify.annotations.Nullable;

/** A checked expression that cel-java runs. Equal by its text, since a program has no identity of its own. */
final class CelExpression implements Condition {
    private final String text;
    private final CelRuntime.Program program;
    private final List<Normalizer.Form> unicodeForms;

    CelExpression(String text, CelRuntime.Program program, List<String> constants) {
        this.unicodeForms = Stream.of(Normalizer.Form.NFC, Normalizer.Form.NFD)
                .filter(form -> constants.stream().allMatch(constant -> Normalizer.isNormalized(constant, form)))
                .toList();
        this.text = text;
        this.program = program;
    }

    @Override
    public Truth test(Facts facts) {
        return test(facts, null);
    }

    /** Evaluates like {@link #test(Facts)}; without an instant, time-dependent facts are missing too. */
    Truth test(Facts facts, @Nullable Instant now) {
        try {
            Object value = program.eval(name -> valueOf(name, facts, now));
            return value instanceof Boolean truth ? Truth.of(truth) : Truth.UNKNOWN;
        } catch (CelEvaluationException _) {
            // A fact is missing, or the expression fails for these facts. Either way the result is unknown.
            return Truth.UNKNOWN;
        }
    }

    /** The value of an expression without facts. */
    Object fold() throws CelEvaluationException {
        return program.eval(name -> Optional.<Object>ofNullable(Vocabulary.CONSTANTS.get(name)));
    }

    private static Optional<Object> valueOf(String name, Facts facts, @Nullable Instant now) {
        if (name.equals(Facts.LOCKED)) {
            return Optional.ofNullable(facts.lockedUntil()).filter(_ -> now != null).map(until -> until.isAfter(now));
        }
        if (name.equals(Vocabulary.SIZE)) {
            return Optional.ofNullable(facts.size());
        }
        if (name.equals(Vocabulary.CREATED)) {
            return Optional.ofNullable(facts.created());
        }
        if (name.equals(Facts.MTIME)) {
            return facts.mtimeKnown().map(Object.class::cast);
        }
        if (name.equals(Facts.METADATA)) {
            return Optional.ofNullable(facts.metadata());
        }
        if (name.equals(Vocabulary.TAGS)) {
            return Optional.ofNullable(facts.tags());
        }
        if (name.equals(Facts.VERSION_POSITION)) {
            return Optional.of(facts.place().number());
        }
        Optional<FlagFact> flag = Vocabulary.flag(name);
        if (flag.isPresent()) {
            return flag.map(facts::flag);
        }
        Optional<Object> elapsed = Vocabulary.elapsed(name).flatMap(facts::start).filter(_ -> now != null).map(
                start -> Duration.between(start, now));
        return elapsed.or(() -> Vocabulary.text(name).flatMap(facts::text)).or(
                () -> Optional.ofNullable(Vocabulary.CONSTANTS.get(name)));
    }

    @Override
    public List<Normalizer.Form> unicodeForms() {
        return unicodeForms;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CelExpression that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}

package io.spillway.policy.predicate;

import java.text.Normalizer;
import java.text.Normalizer.Form;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.Predicate.Leaf;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of text that sees through Unicode normalization. A Mac writes "ä" as "a" and a combining mark (NFD),
 * most other systems as one character (NFC), and one key may hold both.
 */
public record UnicodeMatch(Leaf exact, Bias bias) implements Predicate.Condition {
    /** What a comparison yields where its exact and its normalized result differ. */
    public enum Bias {
        /** The comparison is true if the exact or the normalized one is. */
        MATCH,
        /** The comparison is true only if both the exact and the normalized one are. */
        NO_MATCH,
        /** The normalized result counts. */
        NONE;

        private Bias negated() {
            return switch (this) {
                case MATCH -> NO_MATCH;
                case NO_MATCH -> MATCH;
                case NONE -> NONE;
            };
        }
    }

    /** Rewrites the comparisons in a predicate, so that the predicate as a whole has the bias. */
    public static Predicate apply(Predicate predicate, Bias bias) {
        return switch (predicate) {
            case Predicate.And(List<Predicate> parts) ->
                Predicate.and(parts.stream().map(part -> apply(part, bias)).toList());
            case Predicate.Or(List<Predicate> parts) ->
                Predicate.or(parts.stream().map(part -> apply(part, bias)).toList());
            case Predicate.Not(Predicate part) -> Predicate.not(apply(part, bias.negated()));
            case Predicate.Residual(UnicodeMatch match) -> apply(match.exact, bias);
            case Leaf leaf when isAffected(leaf, bias) -> new Predicate.Residual(new UnicodeMatch(leaf, bias));
            default -> predicate;
        };
    }

    private static boolean isAffected(Leaf leaf, Bias bias) {
        if (leaf instanceof Predicate.Residual(Predicate.Condition condition)) {
            // Even a pattern without accents can miss a decomposed letter, which is two characters.
            return bias == Bias.MATCH || condition.unicodeForms().size() < 2;
        }
        // An exact prefix is the narrowest reading already, and keeps its key range.
        return !(bias == Bias.NO_MATCH && leaf instanceof Predicate.KeyStartsWith)
                && !(leaf.equals(normalize(leaf, Form.NFC)) && leaf.equals(normalize(leaf, Form.NFD)));
    }

    @Override
    public Truth test(Facts facts) {
        return switch (bias) {
            case MATCH -> evaluate(exact, facts).or(testNormalized(facts));
            case NO_MATCH -> evaluate(exact, facts).and(testNormalized(facts));
            case NONE -> testNormalized(facts);
        };
    }

    private Truth testNormalized(Facts facts) {
        if (!(exact instanceof Predicate.Residual(Predicate.Condition condition))) {
            return evaluate(keyRange(), facts).and(evaluate(normalize(exact, Form.NFC), normalize(facts, Form.NFC)));
        }
        // Normalizing a regular expression could change its meaning, so the facts take the expression's form.
        return condition.unicodeForms().isEmpty()
                ? condition.test(facts).or(condition.test(normalize(facts, Form.NFC)))
                        .or(condition.test(normalize(facts, Form.NFD)))
                : condition.test(normalize(facts, condition.unicodeForms().getFirst()));
    }

    /** Returns an indexed condition that every match fulfils: the start that all spellings of a prefix share. */
    Predicate keyRange() {
        if (!(exact instanceof Predicate.KeyStartsWith(String prefix))) {
            return Predicate.always();
        }
        String composed = Normalizer.normalize(prefix, Form.NFC);
        String decomposed = Normalizer.normalize(prefix, Form.NFD);
        int shared = 0;
        while (shared < prefix.length() && prefix.regionMatches(shared, composed, shared, 1)
                && prefix.regionMatches(shared, decomposed, shared, 1)) {
            shared++;
        }
        return new Predicate.KeyStartsWith(prefix.substring(0, shared));
    }

    @Override
    public String text() {
        return exact instanceof Predicate.Residual(Predicate.Condition condition) ? condition.text() : exact.toString();
    }

    private static Truth evaluate(Predicate timeless, Facts facts) {
        return timeless.accept(new MemoryEvaluation(facts, Instant.EPOCH));
    }

    private static Leaf normalize(Leaf leaf, Form form) {
        return switch (leaf) {
            case Predicate.KeyStartsWith(String prefix) ->
                new Predicate.KeyStartsWith(Normalizer.normalize(prefix, form));
            case Predicate.HasTag(String key) -> new Predicate.HasTag(Normalizer.normalize(key, form));
            case Predicate.TextIs is ->
                new Predicate.TextIs(normalize(is.fact(), form), is.match(), Normalizer.normalize(is.text(), form));
            case Predicate.TextIn in -> new Predicate.TextIn(normalize(in.fact(), form),
                    in.values().stream().map(value -> Normalizer.normalize(value, form)).toList());
            default -> leaf;
        };
    }

    private static Facts.TextFact normalize(Facts.TextFact fact, Form form) {
        return switch (fact) {
            case Facts.TagFact(String key) -> new Facts.TagFact(Normalizer.normalize(key, form));
            case Facts.MetadataFact(String name) -> new Facts.MetadataFact(Normalizer.normalize(name, form));
            case Facts.NamedFact _ -> fact;
        };
    }

    private static Facts normalize(Facts facts, Form form) {
        String key = facts.key();
        return new Facts(facts.account(), facts.container(), key == null ? null : Normalizer.normalize(key, form),
                facts.size(), facts.created(), facts.lastRead(), normalize(facts.tags(), form), facts.lockedUntil(),
                facts.place(), facts.mtime(), normalize(facts.metadata(), form), facts.reads(), facts.folders());
    }

    private static @Nullable Map<String, String> normalize(@Nullable Map<String, String> entries, Form form) {
        return entries == null || entries.isEmpty()
                ? entries
                : entries.entrySet().stream()
                        .collect(Collectors.toMap(entry -> Normalizer.normalize(entry.getKey(), form),
                                entry -> Normalizer.normalize(entry.getValue(), form),
                                BinaryOperator.minBy(String::compareTo)));
    }
}

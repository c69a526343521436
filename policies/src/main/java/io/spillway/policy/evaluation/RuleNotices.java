package io.spillway.policy.evaluation;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.policy.CapacityPolicy;
import io.spillway.policy.Policy;
import io.spillway.policy.Rule;
import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.predicate.UnicodeMatch;

/**
 * What sums over many objects would hide from a policy's author: locks that rules set, rules that match nothing, and
 * rules whose result depends on whether age counts from the upload or from the file's own time. For one thread.
 */
public final class RuleNotices {

    private static final Duration LOOKAHEAD = Duration.ofDays(365);
    /**
     * The two ages give very different results if they differ for this share of the objects that either of them
     * matches.
     */
    private static final double AGE_MISMATCH_SHARE = 0.1;

    private final Policy policy;
    private final Instant now;
    private final Instant later;
    private final List<RuleStatistics> counts;
    private final List<RuleStatistics> aged;
    private double objects;

    private static final class RuleStatistics {
        private final Rule rule;
        /** The rule's condition without the {@code minStay} that the policy adds. */
        private final Predicate condition;
        private final boolean readsAge;
        /** The condition for every Unicode spelling, if the rule itself is narrower. */
        private final Optional<Predicate> anySpelling;
        private double otherSpellings;
        private boolean matched;
        private boolean unknown;
        private double byUpload;
        private double byFile;
        private double retained;
        private Instant retainedUntil = Instant.MIN;

        void retain(double versions, Instant until) {
            retained += versions;
            retainedUntil = until.isAfter(retainedUntil) ? until : retainedUntil;
        }

        RuleStatistics(Policy policy, Rule rule) {
            this.rule = rule;
            Predicate minStay = new Predicate.ElapsedIs(ElapsedFact.AGE, Relation.GREATER_OR_EQUAL, policy.minStay());
            this.condition = rule.when() instanceof Predicate.And(List<Predicate> parts)
                    && parts.getLast().equals(minStay)
                            ? Predicate.and(parts.subList(0, parts.size() - 1))
                            : rule.when();
            this.anySpelling = Optional.of(UnicodeMatch.apply(condition, UnicodeMatch.Bias.NONE))
                    .filter(wider -> rule.then() instanceof Rule.Action.Expire && !wider.equals(condition));
            this.readsAge = condition.leaves().anyMatch(leaf -> leaf instanceof Predicate.CreatedIs
                    || leaf instanceof Predicate.ElapsedIs(ElapsedFact fact, _, _) && fact == ElapsedFact.AGE
                    || leaf instanceof Predicate.NowIs is
                            && is.date().origin().equals(new ObjectDate.Origin.OfObject(ElapsedFact.AGE)));
        }
    }

    public RuleNotices(Policy policy, Instant now) {
        this.policy = policy;
        this.now = now;
        this.later = now.plus(LOOKAHEAD);
        this.counts = policy.rules().stream()
                .filter(rule -> rule.pressure() == null && !CapacityPolicy.isBorrowed(rule))
                .map(rule -> new RuleStatistics(policy, rule))
                .toList();
        // A rule that uses both upload age and file age needs no warning about their difference.
        this.aged = counts.stream().filter(count -> count.readsAge != count.condition.dependsOnMtime()).toList();
    }

    /** @param weight how many objects this one stands for */
    public void add(Facts facts, double weight) {
        objects += weight;
        Optional<Policy.Retained> retention = policy.retention(facts, now);
        for (RuleStatistics count : counts) {
            if (retention.isPresent() && retention.get().rule().equals(count.rule.name())) {
                count.retain(weight, retention.get().until());
            }
            if (count.anySpelling.isPresent() && count.rule.appliesTo(facts.place()) && !holds(count, facts)
                    && count.anySpelling.get().accept(new MemoryEvaluation(facts, now)) == Truth.TRUE) {
                count.otherSpellings += weight;
            }
            if (!count.matched) {
                Truth truth = count.rule.matches(new MemoryEvaluation(facts, now));
                count.unknown |= truth == Truth.UNKNOWN;
                count.matched = truth == Truth.TRUE
                        || count.rule.matches(new MemoryEvaluation(facts, later)) == Truth.TRUE;
            }
        }
        for (RuleStatistics count : aged) {
            if (count.rule.appliesTo(facts.place())) {
                boolean byUpload = holds(count, facts.mtime() == null ? facts : facts.withMtime(null));
                count.byUpload += byUpload ? weight : 0;
                count.byFile += (facts.mtime() == null ? byUpload : holds(count, asOldAsItsFile(facts))) ? weight : 0;
            }
        }
    }

    private boolean holds(RuleStatistics count, Facts facts) {
        return count.condition.accept(new MemoryEvaluation(facts, now)) == Truth.TRUE;
    }

    private static Facts asOldAsItsFile(Facts facts) {
        return facts.withLastRead(facts.start(ElapsedFact.IDLE).orElseThrow())
                .withCreated(facts.mtimeKnown().orElseThrow());
    }

    /** Adds what another thread has counted for the same policy. */
    public void merge(RuleNotices other) {
        objects += other.objects;
        for (int rule = 0; rule < counts.size(); rule++) {
            RuleStatistics mine = counts.get(rule);
            RuleStatistics theirs = other.counts.get(rule);
            mine.matched |= theirs.matched;
            mine.unknown |= theirs.unknown;
            mine.byUpload += theirs.byUpload;
            mine.byFile += theirs.byFile;
            mine.otherSpellings += theirs.otherSpellings;
            mine.retain(theirs.retained, theirs.retainedUntil);
        }
    }

    /** Whether the rule matches some object now or in a year, even where another rule decides. */
    public boolean matches(String rule) {
        return counts.stream().anyMatch(count -> count.matched && count.rule.name().equals(rule));
    }

    /** Whether a rule matches objects now by their {@code object.age} or {@code object.created}. */
    public boolean dependsOnAge() {
        return aged.stream().anyMatch(count -> count.readsAge && count.byUpload > 0);
    }

    /** @param acting rules that are known to move or delete something, perhaps only between now and a year from now */
    public List<String> collect(Set<String> acting) {
        Stream<String> unmatched = counts.stream()
                .filter(count -> objects > 0 && !count.matched && !acting.contains(count.rule.name()))
                .map(this::unmatchedNotice);
        Stream<String> ages = aged.stream().filter(count -> Math.abs(count.byFile - count.byUpload) > AGE_MISMATCH_SHARE
                * Math.max(count.byFile, count.byUpload)).map(RuleNotices::ageNotice);
        Stream<String> spellings = counts.stream().filter(count -> count.otherSpellings > 0)
                .map(count -> String.format(Locale.ROOT, "rule \"%s\" does not expire %,.0f object%s with its text in"
                        + " another Unicode form, as Macs write accents (NFD); add that spelling to the condition",
                        count.rule.name(), count.otherSpellings, count.otherSpellings == 1 ? "" : "s"));
        return Stream.of(counts.stream().flatMap(RuleNotices::lockNotices), unmatched, ages, spellings)
                .flatMap(notices -> notices)
                .toList();
    }

    private static Stream<String> lockNotices(RuleStatistics count) {
        if (!(count.rule.then() instanceof Rule.Action.Retain retain)) {
            return Stream.empty();
        }
        String existing = count.retained == 0
                ? "no existing version"
                : String.format(Locale.ROOT, "%,.0f existing version%s, the last until %s", count.retained,
                        count.retained == 1 ? "" : "s", count.retainedUntil.truncatedTo(ChronoUnit.SECONDS));
        return Stream.of("rule \"%s\" locks %s, and each new one that matches, in %s mode. %s".formatted(
                count.rule.name(), existing,
                retain.mode(), switch (retain.mode()) {
                    case COMPLIANCE ->
                        "This CANNOT BE UNDONE: nobody can delete them or shorten their locks, even after the"
                                + " policy is removed";
                    case GOVERNANCE ->
                        "The locks outlast the policy, and only a key that may bypass governance retention"
                                + " can lift them";
                }));
    }

    private String unmatchedNotice(RuleStatistics count) {
        return String.format(Locale.ROOT, "rule \"%s\" matched nothing: %s, now or in a year%s; %s",
                count.rule.name(),
                objects == 1 ? "not the only object" : String.format(Locale.ROOT, "none of %,.0f objects", objects),
                count.rule.isHold() ? ", so it holds nothing" : "",
                count.unknown
                        ? "it reads a fact that they lack, such as a tag"
                                + (count.condition.folderDepths().findAny().isPresent() ? " or a folder that deep" : "")
                        : "if it should, compare its condition with the keys, sizes and times");
    }

    private static String ageNotice(RuleStatistics count) {
        return String.format(Locale.ROOT, count.readsAge
                ? "rule \"%s\" matches %,.0f objects now by object.age, which counts from the upload, and would"
                        + " match %,.0f by"
                        + " object.fileAge, which counts from the time of the file that the client recorded"
                : "rule \"%1$s\" matches %3$,.0f objects now by object.fileAge, which counts from the time of the"
                        + " file that the"
                        + " client recorded, and would match %2$,.0f by object.age, which counts from the upload",
                count.rule.name(), count.byUpload, count.byFile);
    }
}

package io.spillway.policy;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import io.spillway.policy.fact.Facts;
import io.spillway.policy.fact.Facts.ElapsedFact;
import io.spillway.policy.fact.ObjectDate;
import io.spillway.policy.fact.Truth;
import io.spillway.policy.predicate.MemoryEvaluation;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;
import io.spillway.policy.predicate.UnicodeMatch;
import org.jspecify.annotations.Nullable;

/**
 * A policy rule, whose name is unique in its policy.
 *
 * @param when the condition; a capacity rule matches nothing until a run activates it
 * @param pressure the watermarks of a capacity rule; null for other rules
 */
public record Rule(String name, Predicate when, Action then, @Nullable CapacityTrigger pressure) {
    public Rule(String name, Predicate when, Action then) {
        this(name, when, then, null);
    }

    /** Creates a rule that moves objects only to free space. */
    public static Rule capacityRule(String name, CapacityTrigger pressure, Action then) {
        return new Rule(name, Predicate.never(), then, pressure);
    }

    /** Holds are evaluated before other rules, whatever their order in the file. */
    public boolean isHold() {
        return then instanceof Action.Hold;
    }

    /** Whether this is a hold that also keeps its objects out of protection copies and backups. */
    public boolean forbidsCopies() {
        return then instanceof Action.Hold hold && !hold.copy().orElse(false);
    }

    /**
     * A rule that retains never decides over an object: it acts beside the rule that does, and no rule expires what it
     * retains.
     */
    public boolean retains() {
        return then instanceof Action.Retain;
    }

    /**
     * Returns the date until which this rule retains an object, or empty if it does not match or that date has passed.
     */
    public Optional<Instant> retainsUntil(MemoryEvaluation object) {
        return then instanceof Action.Retain retain && matches(object) == Truth.TRUE
                ? retain.until(object.facts()).filter(object.now()::isBefore)
                : Optional.empty();
    }

    /**
     * The kinds of rules in the order in which they are asked: the first kind with a rule that matches decides, and in
     * it the first rule of the file.
     */
    public enum Precedence {
        /** Decides nothing; see {@link Rule#retains}. */
        RETAIN, HOLD, EXPIRE, PLACEMENT
    }

    public Precedence precedence() {
        return switch (then) {
            case Action.Retain _ -> Precedence.RETAIN;
            case Action.Hold _ -> Precedence.HOLD;
            case Action.Expire _ -> Precedence.EXPIRE;
            case Action.Tier _,Action.Store _,Action.Recall _,Action.Leave _ -> Precedence.PLACEMENT;
        };
    }

    /**
     * Holds and retention apply to all versions. Other rules apply only to current ones, unless their condition refers
     * to the version's position.
     */
    public boolean appliesTo(Facts.Rank place) {
        return place.isCurrent() || isHold() || retains() || when.dependsOnVersionPosition();
    }

    /**
     * Whether it matches an object. One that waits for a version to be replaced is false for a current one, not
     * unknown.
     */
    public Truth matches(MemoryEvaluation object) {
        Facts.Rank place = object.facts().place();
        Truth truth = appliesTo(place) ? when.accept(object) : Truth.FALSE;
        return truth == Truth.UNKNOWN && place.isCurrent() && when.dependsOn(ElapsedFact.NONCURRENT_AGE)
                ? Truth.FALSE
                : truth;
    }

    /** Makes the rule match every Unicode spelling of its texts, except where that would let more objects expire. */
    public Rule withUnicodeMatching() {
        UnicodeMatch.Bias bias = switch (precedence()) {
            case RETAIN, HOLD -> UnicodeMatch.Bias.MATCH;
            case EXPIRE -> UnicodeMatch.Bias.NO_MATCH;
            case PLACEMENT -> UnicodeMatch.Bias.NONE;
        };
        return new Rule(name, UnicodeMatch.apply(when, bias), then, pressure == null
                ? null
                : new CapacityTrigger(pressure.from(), pressure.until(), UnicodeMatch.apply(pressure.objects(), bias)));
    }

    /** Returns this capacity rule in its active form. */
    Rule activated() {
        return pressure == null ? this : new Rule(name, pressure.objects(), then, pressure);
    }

    /** Restricts a tiering rule to objects of at least this age. Other rules are returned unchanged. */
    public Rule withMinStay(Duration minStay) {
        if (minStay.isZero() || !(then instanceof Action.Tier)) {
            return this;
        }
        Predicate stayed = new Predicate.ElapsedIs(ElapsedFact.AGE, Relation.GREATER_OR_EQUAL, minStay);
        return pressure == null
                ? new Rule(name, Predicate.and(List.of(when, stayed)), then)
                : capacityRule(name, new CapacityTrigger(pressure.from(), pressure.until(),
                        Predicate.and(List.of(pressure
                                .objects(), stayed))),
                        then);
    }

    /** What a rule does to the objects that it matches. Its text is for people. */
    public sealed interface Action {
        /**
         * Keeps every rule from moving the object; a user may still delete it.
         *
         * @param copy whether protection and backups may copy the object to a target; they may not if it is empty
         */
        record Hold(Optional<Boolean> copy) implements Action {
            /** Holds without saying whether copies may leave the site. */
            public Hold() {
                this(Optional.empty());
            }

            @Override
            public String toString() {
                return "hold";
            }
        }

        /**
         * Moves the object's bytes to a target, or to both of a pair.
         *
         * @param target its name; that of a pair has those of both, in the order of the alphabet and with a plus
         *     between them
         * @param keepLocal how long the local bytes stay after the commit; zero when the rule says nothing
         */
        record Tier(String target, Duration keepLocal) implements Action {
            /** Tiers to a pair of targets, whose order does not matter. */
            public static Tier toPair(List<String> pair, Duration keepLocal) {
                return new Tier(String.join("+", pair.stream().sorted().toList()), keepLocal);
            }

            /** The targets that get the bytes, one or two. */
            public List<String> targets() {
                return List.of(target.split("\\+", -1));
            }

            @Override
            public String toString() {
                return "tier to " + target
                        + (keepLocal.isZero() ? "" : ", local for " + DurationText.format(keepLocal));
            }
        }

        /**
         * Keeps the object's local bytes by another storage policy, for instance on disks instead of flash. Bytes that
         * are in a target only stay there; when they come back, they come to where this policy says.
         */
        record Store(String storagePolicy) implements Action {
            @Override
            public String toString() {
                return "store as " + storagePolicy;
            }
        }

        /**
         * Deletes the object by S3's rules: a current version gets a delete marker where the bucket has versions, all
         * else goes for good. It can be brought back for some days.
         *
         * @param requires the site that must have the object first, and keeps it
         */
        record Expire(Optional<String> requires) implements Action {
            /** Expires without requiring a site replica. */
            public Expire() {
                this(Optional.empty());
            }

            @Override
            public String toString() {
                return "expire" + requires.map(site -> " once site " + site + " has it").orElse("");
            }
        }

        /**
         * Leaves the bytes where they are, and lets the object expire. No policy says this: it stands in that of a
         * bucket's lifecycle configuration, for what the bucket's own policy moves.
         */
        record Leave() implements Action {
            @Override
            public String toString() {
                return "leave";
            }
        }

        /** Sets S3's object lock on a version, until a date that is counted from its upload or from its file's time. */
        record Retain(Mode mode, ObjectDate date) implements Action {
            public enum Mode {
                GOVERNANCE, COMPLIANCE;

                @Override
                public String toString() {
                    return name().toLowerCase(Locale.ROOT);
                }
            }

            /**
             * Clients choose a file's time, so one that lies after the upload counts as the upload. A delete marker has
             * no lock.
             */
            public Optional<Instant> until(Facts facts) {
                return date.start(facts).filter(_ -> !facts.place().marker())
                        .map(start -> date.from(facts.createdKnown().filter(start::isAfter).orElse(start))
                                .truncatedTo(ChronoUnit.MILLIS));
            }

            @Override
            public String toString() {
                return "retain in " + mode + " mode until " + date.format(DurationText::format);
            }
        }

        /** Moves the object's data back to local volumes. */
        record Recall() implements Action {
            @Override
            public String toString() {
                return "recall";
            }
        }
    }
}

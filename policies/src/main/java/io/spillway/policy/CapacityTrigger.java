package io.spillway.policy;

import io.spillway.policy.fact.PoolUse;
import io.spillway.policy.predicate.Predicate;
import io.spillway.policy.predicate.Relation;

/**
 * The watermarks of a capacity rule, which starts freeing space when {@code from} holds and stops when {@code until}
 * does.
 *
 * @param objects the objects that it may move
 */
public record CapacityTrigger(Watermark from, Watermark until, Predicate objects) {
    /** A comparison of a pool's room with a constant: {@code pool.used > 0.85} or {@code pool.free < 100*GiB}. */
    public record Watermark(Fact fact, Relation relation, double value) {
        boolean holds(PoolUse pool) {
            double now = switch (fact) {
                case USED -> pool.used();
                case FREE -> pool.free();
            };
            return relation.holds(Double.compare(now, value));
        }

        /** Whether the mark is on the side of a full pool. */
        public boolean isHighWatermark() {
            return switch (relation) {
                case GREATER, GREATER_OR_EQUAL -> fact == Fact.USED;
                case LESS, LESS_OR_EQUAL -> fact == Fact.FREE;
                case EQUAL, NOT_EQUAL -> false;
            };
        }

        /** Whether the mark is on the side of an empty pool. */
        public boolean isLowWatermark() {
            return new Watermark(fact, relation.mirrored(), value).isHighWatermark();
        }

        /** Formats the watermark in policy syntax. */
        @Override
        public String toString() {
            return fact.written() + " " + relation.symbol() + " " + (fact == Fact.USED
                    ? Double.toString(value)
                    : Long.toString((long) value));
        }
    }

    /** Lists the pool statistics that a policy's conditions may use. */
    public enum Fact {
        /** The part of the pool that is in use, from 0 to 1. */
        USED("pool.used"),
        /** The pool's free space is measured in bytes. */
        FREE("pool.free");

        private final String written;

        Fact(String written) {
            this.written = written;
        }

        public String written() {
            return written;
        }
    }

    /** Whether the rule is active now, given its previous state. */
    public boolean isOn(PoolUse pool, boolean wasOn) {
        return from.holds(pool) || (wasOn && !until.holds(pool));
    }

    /** How many bytes have to go before {@code until} holds; not above zero when it does. */
    public long bytesToFree(PoolUse pool) {
        double free = switch (until.fact()) {
            case USED -> pool.total() * (1 - until.value());
            case FREE -> until.value();
        };
        return (long) Math.ceil(free) - pool.free();
    }
}

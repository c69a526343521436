package io.spillway.tier.fault;

/** A fault-injection hook, called before and after every durable step. */
@FunctionalInterface
public interface Failpoints {
    Failpoints NONE = (_, _) -> {};

    enum Side {
        BEFORE, AFTER
    }

    void at(Step step, Side side);

    default void before(Step step) {
        at(step, Side.BEFORE);
    }

    default void after(Step step) {
        at(step, Side.AFTER);
    }
}

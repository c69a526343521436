package io.spillway.tier.fault;

/** A fault-injection hook, called before and after every durable step. */
@FunctionalInterface
public interface Failpoints {
    Failpoints NONE = (_, _) -> {};

    enum Side {
        BEFORE, AFTER
    }

    void onStep(Step step, Side side);

    default void before(Step step) {
        onStep(step, Side.BEFORE);
    }

    default void after(Step step) {
        onStep(step, Side.AFTER);
    }
}

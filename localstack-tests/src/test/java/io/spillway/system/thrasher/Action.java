package io.spillway.system.thrasher;

import java.util.function.Predicate;

import io.spillway.system.thrasher.Plan.Feature;

/** One kind of step. It records in the model what was acknowledged, and leaves all nodes and links working. */
record Action(String name, int weight, Predicate<Deployment> possible, Body body) {
    interface Body {
        void run(Deployment on) throws Exception;
    }

    Action(String name, int weight, Body body) {
        this(name, weight, _ -> true, body);
    }

    Action(String name, int weight, Feature needed, Body body) {
        this(name, weight, on -> on.has(needed), body);
    }
}

package io.spillway.cluster.api.transition;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Splits lists for commands and reads of a bounded size. */
public final class Batches {
    private Batches() {}

    /** Splits a list in order. No part is empty, and only a part of one item can weigh more than the limit. */
    public static <T> List<List<T>> byWeight(List<T> items, ToLongFunction<T> weight, long limit) {
        List<List<T>> parts = new ArrayList<>();
        long total = 0;
        for (T item : items) {
            long next = weight.applyAsLong(item);
            if (parts.isEmpty() || total + next > limit) {
                parts.add(new ArrayList<>());
                total = 0;
            }
            parts.getLast().add(item);
            total += next;
        }
        return parts;
    }
}

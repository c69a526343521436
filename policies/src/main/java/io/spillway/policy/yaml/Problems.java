package io.spillway.policy.yaml;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.spillway.policy.yaml.Yaml.Position;

/** The problems found so far in one text. */
public final class Problems {
    /** More problems would not be read, and a hostile text could have millions. */
    private static final int MAX_PROBLEMS = 100;

    private final List<Problem> found = new ArrayList<>();

    public void add(Position at, String message, String remedy) {
        if (found.size() < MAX_PROBLEMS) {
            found.add(new Problem(at.line(), at.column(), message, remedy));
        }
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    public List<Problem> inOrder() {
        return found.stream().sorted(Comparator.comparingInt(Problem::line).thenComparingInt(Problem::column)).toList();
    }

    /** Returns the problems like {@link #inOrder()}, each noting any look-alike character in its line of the text. */
    public List<Problem> inOrder(String text) {
        return inOrder().stream().map(problem -> LookalikeCharacters.annotate(problem, text)).toList();
    }
}

package io.spillway.admin;

import java.util.List;

import io.micronaut.serde.annotation.Serdeable;

/**
 * What a {@code figure} of a plan or an estimate assumes or leaves out. The figure is moved, deleted, finish or cost.
 */
@Serdeable
public record Caveat(String figure, String text) {
    public static List<String> about(String figure, List<Caveat> all) {
        return all.stream().filter(caveat -> caveat.figure.equals(figure)).map(Caveat::text).toList();
    }
}

package io.spillway.admin;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import io.micronaut.serde.annotation.Serdeable;
/**
 * What the least protected object in chunk files survives now.
 *
 * @param volumes how many more volumes may fail
 * @param nodes how many more nodes may fail instead, with the metadata keeping its quorum
 * @param objectBytes of all objects and parts in chunk files
 * @param storedBytes of their copies and fragments
 * @param degraded metachunks that lack a copy or fragment
 * @param misplaced metachunks that wait to be moved or converted
 */
@Serdeable
public record RedundancyAnswer(int volumes, int nodes, long objectBytes, long storedBytes, long degraded,
        long misplaced) {
    /** Sentences for people. */
    public List<String> summary() {
        List<String> lines = new ArrayList<>();
        lines.add("Fault tolerance: " + count(volumes, "disk") + " or " + count(nodes, "node") + ".");
        lines.add(String.format(Locale.ROOT, "Storage overhead: %.2fx.", (double) storedBytes / objectBytes));
        if (degraded > 0) {
            lines.add("Degraded: " + count(degraded, "chunk") + ", to be rebuilt as disks and nodes allow.");
        }
        if (misplaced > 0) {
            lines.add(
                    "Misplaced: " + count(misplaced, "chunk") + ", to be moved or converted as disks and nodes allow.");
        }
        return lines;
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}

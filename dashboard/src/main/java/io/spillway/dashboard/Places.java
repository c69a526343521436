package io.spillway.dashboard;

import java.util.ArrayList;
import java.util.List;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.TargetAnswer;
import io.spillway.admin.call.TargetCalls;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each storage location the same colour on every page: local storage first, then the targets by name. From the
 * fifth target on, the colours repeat with stripes.
 */
public final class Places {
    /** Stands for the location of data that no disk and no target has. No target can have this name. */
    public static final String LOST = FolderAnswer.FolderSize.LOST;
    private static final int COLOUR_COUNT = 4;
    /** The minimum width keeps a small share visible and easy to point at. */
    private static final double MIN_WIDTH_PERCENT = 0.4;

    private final List<String> targets;

    public Places(List<String> targets) {
        this.targets = targets.stream().sorted().toList();
    }

    public static Places of(Visit visit) throws UnreachableException, RefusedException {
        return of(List.of(visit.call(TargetCalls.list())));
    }

    public static Places of(List<TargetAnswer> targets) {
        return new Places(targets.stream().map(TargetAnswer::name).toList());
    }

    /** Returns the CSS class of a target's colour; null means local storage. */
    public String cssClass(@Nullable String target) {
        int number = targetNumber(target);
        return LOST.equals(target) ? "deleted" : number <= COLOUR_COUNT ? "place-" + number : "striped";
    }

    /** The CSS variable of a line, which has no stripes. */
    String colourClass(String target) {
        return "place-" + (Math.floorMod(targetNumber(target) - 1, COLOUR_COUNT) + 1);
    }

    /** The targets that a place is made of: itself, or both of a pair. */
    public static List<String> pairMembers(String target) {
        return List.of(target.split("\\+", -1));
    }

    /** A pair of targets looks like its first one. */
    private int targetNumber(@Nullable String target) {
        return target == null ? 0 : targets.indexOf(pairMembers(target).getFirst()) + 1;
    }

    /** The pattern that fills a striped place; null for all others. */
    public @Nullable String stripePatternUrl(@Nullable String target) {
        int number = targetNumber(target);
        return number <= COLOUR_COUNT ? null : "url(#stripes-" + ((number - 1) % COLOUR_COUNT + 1) + ")";
    }

    /** Places side by side, each as wide as its share of all bytes. Empty ones are left out. */
    public Band band(List<Part> parts) {
        List<Part> shown = parts.stream().filter(part -> part.bytes() > 0).toList();
        double all = shown.stream().mapToDouble(part -> Math.max(part.bytes(), 1)).sum();
        double sum = shown.stream().mapToDouble(part -> Math.max(MIN_WIDTH_PERCENT, 100 * part.bytes() / all)).sum();
        List<Stripe> stripes = new ArrayList<>();
        double from = 0;
        for (Part part : shown) {
            double width = 100 * Math.max(MIN_WIDTH_PERCENT, 100 * part.bytes() / all) / sum;
            stripes.add(new Stripe(part, formatPercent(from), formatPercent(width)));
            from += width;
        }
        return new Band(this, stripes, parts);
    }

    private static String formatPercent(double share) {
        return Math.round(share * 100) / 100.0 + "%";
    }

    /**
     * Bytes in one place.
     *
     * @param target null for this node
     */
    public record Part(@Nullable String target, long bytes) {
        public String name() {
            return target == null ? "Local" : target.equals(LOST) ? "Lost" : Words.list(pairMembers(target));
        }
    }

    public record Stripe(Part part, String from, String width) {}

    /**
     * A stacked bar of bytes by storage location.
     *
     * @param parts all locations, including empty ones
     */
    public record Band(Places places, List<Stripe> stripes, List<Part> parts) {
        /** Returns the bar's text for screen readers. */
        public String words() {
            return Words.list(parts.stream().map(part -> Words.size(part.bytes()) + " " + part.name()).toList());
        }
    }
}

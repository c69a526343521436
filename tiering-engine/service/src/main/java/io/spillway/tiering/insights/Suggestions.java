package io.spillway.tiering.insights;

import java.util.ArrayList;
import java.util.List;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.transition.Candidates;
/**
 * Three tiering policies for a bucket, from its histograms.
 *
 * @param reasons what in the bucket has led to them
 * @param readRate the share of the bytes older than a month that was read in the last month
 */
public record Suggestions(List<Alternative> alternatives, List<String> reasons, double readRate) {
    private static final List<String> NAMES = List.of("eager", "balanced", "cautious");
    /**
     * Small objects stay while they hold no more than this share of the bytes: moving them frees little, and slows many
     * reads.
     */
    private static final double NEGLIGIBLE_SHARE = 0.01;
    /** The first bar of a month or more. */
    private static final int MONTH_BAR = 2;

    /** @param bytes that have been idle for that long today */
    public record Alternative(String name, String condition, long bytes, String text) {}

    /** @param archive whether reads from the target need a restore first */
    public static Suggestions of(Insights.Report report, String policy, Candidates.ContainerEntry bucket, String target,
            boolean archive) {
        Histogram idle = histogram(report, "idle");
        Histogram sizes = histogram(report, "size");
        long total = idle.total().bytes();
        List<String> reasons = new ArrayList<>();

        // The longest idle time that still frees half of the bucket, with one alternative on either side.
        int balanced = archive ? MONTH_BAR + 1 : MONTH_BAR;
        while (balanced + 1 < Ranges.DAYS.size() && 2 * totalFromBar(idle, balanced + 1).bytes() >= total) {
            balanced++;
        }
        reasons.add("%.0f%% of the bytes have not been read or written for %s."
                .formatted(100.0 * totalFromBar(idle, balanced).bytes() / total, Ranges.DAYS.get(balanced - 1)
                        .label()));

        int large = 0;
        while (large < Ranges.BYTES.size() && Ranges.BYTES.get(large).value() <= 1 << 20
                && total - totalFromBar(sizes, large + 1).bytes() <= NEGLIGIBLE_SHARE * total) {
            large++;
        }
        long small = sizes.total().objects() - totalFromBar(sizes, large).objects();
        if (small > 0) {
            reasons.add("Objects under %s stay local: they are %,d of %,d, and hold at most 1%% of the bytes."
                    .formatted(Ranges.BYTES.get(large - 1).label(), small, sizes.total().objects()));
        }

        long old = totalFromBar(histogram(report, "age"), MONTH_BAR).bytes();
        long read = Math.max(0, old - totalFromBar(idle, MONTH_BAR).bytes());
        double readRate = read == 0 ? 0 : (double) read / old;
        reasons.add(read == 0
                ? "No read of an object older than 30 days is recorded for the last 30 days, so the bills assume none."
                : ("%.1f%% of the bytes older than 30 days were read in the last 30 days; the bills assume the same of"
                        + " tiered data.")
                        .formatted(100 * readRate));
        if (archive) {
            reasons.add("Target " + target + " is an archive: each read needs a restore, which takes hours.");
        }

        List<Alternative> alternatives = new ArrayList<>();
        for (String name : NAMES) {
            int bar = balanced - 1 + alternatives.size();
            String condition = "object.idle > " + Ranges.DAYS.get(bar - 1).literal()
                    + (small == 0 ? "" : " && object.size >= " + Ranges.BYTES.get(large - 1).literal());
            alternatives.add(new Alternative(name, condition, totalFromBar(idle, bar).bytes(),
                    text(policy, bucket, condition, target, read > 0 && !archive)));
        }
        return new Suggestions(alternatives, reasons, readRate);
    }

    private static String text(String policy, Candidates.ContainerEntry bucket, String condition, String target,
            boolean recalls) {
        return """
                apiVersion: spillway/v1
                policy: %s
                applies: { account: "%s", containers: ["%s"] }
                rules:
                  - name: tier idle objects
                    when: %s
                    then: { tier: "%s" }
                """.formatted(policy, NamespaceName.local(bucket.account().value()), bucket.name().localName(),
                condition,
                target)
                + (recalls ? """
                          - name: recall hot objects
                            when: object.reads(days(7)) >= 3
                            then: { recall: {} }
                        """ : "");
    }

    private static Histogram histogram(Insights.Report report, String dimension) {
        return report.histograms().stream().filter(one -> one.dimension().equals(dimension)).findFirst().orElseThrow();
    }

    private static Histogram.Amount totalFromBar(Histogram histogram, int bar) {
        return new Histogram(histogram.dimension(), histogram.bars().subList(bar, histogram.bars().size())).total();
    }
}

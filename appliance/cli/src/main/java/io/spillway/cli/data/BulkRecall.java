package io.spillway.cli.data;

import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.RecallJobAnswer;
import io.spillway.admin.WorkState;
import io.spillway.admin.call.RecallCalls;
import io.spillway.cli.common.Waiting;
import io.spillway.cli.text.Paragraph;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.api.text.Plural;
import io.spillway.policy.DurationText;
import io.spillway.policy.price.Money;

/** Counts and describes a recall of many objects before it starts. */
public final class BulkRecall {
    /** Counting a hundred million objects takes minutes. */
    private static final Duration COUNT_TIMEOUT = Duration.ofDays(1);
    /** Azure rehydrates this many bytes per hour at high priority. */
    private static final long EXPEDITED_BYTES = 10L << 30;

    private BulkRecall() {}

    /** Creates a recall job and waits until it has counted its objects. The caller resumes or cancels the job. */
    public static RecallJobAnswer countObjects(AdminClient client, Map<String, ?> selection, PrintWriter err)
            throws UnreachableException, RefusedException, InterruptedException {
        RecallJobAnswer begun = client.call(RecallCalls.plan(selection));
        return Waiting.until(now -> now.state() != WorkState.COUNTING, System.nanoTime() + COUNT_TIMEOUT.toNanos(),
                begun,
                () -> client.call(RecallCalls.show(begun.recall())),
                now -> "%,d objects so far".formatted(now.objects()), err);
    }

    /** Describes the objects to recall, with the estimated time and cost. */
    public static String formatPlan(RecallJobAnswer job) {
        if (job.objects() == 0 && job.staying() == 0) {
            return "no selected object is in a target%s%n".formatted(
                    job.policy() == null ? "" : "; \"spillway policy list\" lists the policies");
        }
        String stay = job.stays().equals(RecallJobAnswer.FOREVER)
                ? "indefinitely"
                : "until " + Instant.parse(job.stays()).truncatedTo(ChronoUnit.SECONDS);
        StringBuilder text = new StringBuilder();
        for (RecallJobAnswer.Part part : job.targets()) {
            text.append(
                    Paragraph.of("%s, %s, %s from target %s%s. %s %s".formatted(Plural.count(part.objects(), "object"),
                            new DataSize(part.bytes()), part.objects() == 1 ? "comes" : "come", part.target(),
                            formatRestores(part, job.speed()), formatDownload(part),
                            formatPrice(part))));
        }
        if (job.speed().equals("expedited")
                && job.targets().stream().anyMatch(part -> part.restores() > 0 && part.bytes() > EXPEDITED_BYTES)) {
            text.append(Paragraph.of("Warning: providers limit expedited restores, Azure to 10 GiB an hour for a whole"
                    + " account. --speed standard costs less, and may be as fast for this amount."));
        }
        if (job.objects() > 0) {
            text.append(Paragraph.of("Rules will leave them here " + stay
                    + ". Their copies in the target will be deleted after tier.garbage-grace."));
        }
        if (job.staying() > 0) {
            text.append(Paragraph.of("%s already local and pinned, and will stay %s."
                    .formatted(Plural.count(job.staying(), "object", "is", "are"), stay)));
        }
        return text.toString();
    }

    private static String formatRestores(RecallJobAnswer.Part part, String speed) {
        return part.restores() == 0
                ? ""
                : ". They are in an archive class: about %,d restores are needed, which take %s at the speed %s"
                        .formatted(
                                part.restores(),
                                part.hours() == null ? "hours" : "an estimated " + Plural.count(part.hours(), "hour"),
                                speed);
    }

    private static String formatDownload(RecallJobAnswer.Part part) {
        RecallJobAnswer.Download download = part.download();
        Duration time = Duration.ofSeconds(download.seconds());
        return "The download takes %s and about %s%s, by %s.".formatted(
                download.leastRequests() == download.mostRequests()
                        ? Plural.count(download.mostRequests(), "request")
                        : "%,d to %,d requests".formatted(download.leastRequests(), download.mostRequests()),
                DurationText.format(time.truncatedTo(time.toDays() > 0
                        ? ChronoUnit.HOURS
                        : time.toMinutes() > 0 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS)),
                part.restores() == 0 ? "" : " more", download.pace());
    }

    private static String formatPrice(RecallJobAnswer.Part part) {
        if (part.cost() == null) {
            return "Its prices are not known.";
        }
        String early = part.early() == null || part.early() < 0.01
                ? ""
                : " Objects stored for less than %d days incur an early deletion fee: up to %s more.".formatted(
                        part.leastDays(), Money.of(part.early()).format(String.valueOf(part.currency())));
        return "It costs " + cost(part).format(String.valueOf(part.currency())) + "." + early;
    }

    static Money cost(RecallJobAnswer.Part part) {
        return part.cost() == null ? Money.ZERO : new Money(part.cost(), part.complete());
    }
}

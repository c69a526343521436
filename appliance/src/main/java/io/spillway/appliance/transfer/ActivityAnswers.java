package io.spillway.appliance.transfer;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.admin.ActivityAnswer;
import io.spillway.line.meter.Reading;
import io.spillway.line.meter.TransferId;
import io.spillway.transfer.job.TransferJob;
import org.jspecify.annotations.Nullable;

/** The meters of transfers as the API shows them. */
public final class ActivityAnswers {
    /** The remaining bytes of these kinds are estimates, and may be nonzero after they finish. */
    private static final Set<TransferId.Kind> KINDS_WITH_ESTIMATED_SIZE = Set.of(TransferId.Kind.BACKUP,
            TransferId.Kind.RESTORE,
            TransferId.Kind.SITE);

    private ActivityAnswers() {}

    public static ActivityAnswer of(Reading now) {
        return of(now, now.objects(), null);
    }

    /** Takes the count from the job, because a meter counts objects again when their job is resumed. */
    public static ActivityAnswer of(Reading now, TransferJob job) {
        return of(now, job.progress().of(TransferJob.Phase.COPY).arrived().objects(), job.request().kind());
    }

    private static ActivityAnswer of(Reading now, long objects, @Nullable String jobKind) {
        long rate = (long) (now.running() || now.seconds() == 0 ? now.rate() : now.bytes() / now.seconds());
        Optional<Long> left = now.left()
                .filter(bytes -> now.running() || bytes > 0 && !KINDS_WITH_ESTIMATED_SIZE.contains(now.id().kind()));
        double waited = now.waits().values().stream().mapToDouble(Double::doubleValue).sum();
        Map<String, Double> shares = new TreeMap<>();
        now.waits().forEach(
                (reason, seconds) -> shares.put(kebabCaseName(reason), Math.round(100 * seconds / waited) / 100.0));
        return new ActivityAnswer(kebabCaseName(now.id().kind()), now.id().name(), now.id().run(), now.running(),
                now.begun(),
                now.updated(), Math.round(now.seconds() * 1e3) / 1e3, objects, now.bytes(), rate,
                left.orElse(null),
                left.filter(_ -> rate > 0 && now.running()).map(bytes -> Math.ceilDiv(bytes, rate)).orElse(null),
                (now.running() ? now.recentWaits() : now.waits()).entrySet().stream().max(Map.Entry.comparingByValue())
                        .map(most -> kebabCaseName(most.getKey())).orElse(null),
                shares, jobKind);
    }

    private static String kebabCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

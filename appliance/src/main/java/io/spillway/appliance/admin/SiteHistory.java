package io.spillway.appliance.admin;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.admin.SiteAnswer.DrillAnswer;
import io.spillway.admin.SiteAnswer.ProofAnswer;
import io.spillway.admin.SiteHistoryAnswer;
import io.spillway.admin.SiteHistoryAnswer.LagAnswer;
import io.spillway.cluster.api.schedule.PeriodicTask;
import io.spillway.replication.SitePair;
import io.spillway.replication.status.ReplicationLag;

/**
 * How far the site that follows was behind, for as long as a day, and the certificates of comparisons and
 * drills.
 */
public final class SiteHistory {
    private static final Duration LOOK = Duration.ofSeconds(1);
    /** As many as a picture can show. When there are more, two become one, until each stands for some minutes. */
    private static final int POINTS = 360;
    private static final Duration LONGEST = Duration.ofMinutes(5);
    /** A site that has never been complete is behind since 1970, which is no figure for a picture. */
    private static final Duration NEVER_COMPLETE = Duration.ofDays(3650);

    private final Certificates<ProofAnswer> proofs;
    private final Certificates<DrillAnswer> drills;
    private final InstantSource clock;
    private List<LagAnswer> lag = new ArrayList<>();
    private Duration each = LOOK;

    /** @param folder which keeps the certificates */
    public SiteHistory(Path folder, InstantSource clock) {
        this.proofs = new Certificates<>(folder.resolve("site-certificates.jsonl"), ProofAnswer.class,
                proof -> proof.buckets().size());
        this.drills = new Certificates<>(folder.resolve("site-drills.jsonl"), DrillAnswer.class,
                drill -> drill.buckets().size());
        this.clock = clock;
    }

    /** Samples the replication lag until the returned task is closed. */
    public PeriodicTask watch(SitePair pair) {
        return PeriodicTask.of("lag-history", LOOK, () -> note(pair.lag())).startNow();
    }

    /** @param now empty if there is no other site; then nothing is left of the former one */
    synchronized void note(Optional<ReplicationLag> now) {
        if (now.isEmpty()) {
            lag.clear();
            each = LOOK;
            return;
        }
        if (now.get().behind().compareTo(NEVER_COMPLETE) > 0) {
            return;
        }
        LagAnswer point = new LagAnswer(clock.instant(), now.get().behind().toMillis(), now.get().late());
        if (!lag.isEmpty() && lag.getLast().at().plus(each).isAfter(point.at())) {
            lag.add(worst(lag.removeLast(), point));
        } else {
            lag.add(point);
        }
        if (lag.size() > POINTS && each.compareTo(LONGEST) >= 0) {
            lag.removeFirst();
        } else if (lag.size() > POINTS) {
            each = each.multipliedBy(2);
            List<LagAnswer> fewer = new ArrayList<>();
            for (int i = 0; i < lag.size(); i += 2) {
                fewer.add(i + 1 < lag.size() ? worst(lag.get(i), lag.get(i + 1)) : lag.get(i));
            }
            lag = fewer;
        }
    }

    private static LagAnswer worst(LagAnswer first, LagAnswer second) {
        return new LagAnswer(first.at(), Math.max(first.behindMillis(), second.behindMillis()),
                Math.max(first.late(), second.late()));
    }

    /** Both sites were compared. */
    void keep(ProofAnswer proof) {
        proofs.keep(proof);
    }

    /** The site that follows has proven that it could take the writes, or has not. */
    void keep(DrillAnswer drill) {
        drills.keep(drill);
    }

    synchronized SiteHistoryAnswer answer() {
        return new SiteHistoryAnswer(List.copyOf(lag), proofs.all(), drills.all());
    }
}

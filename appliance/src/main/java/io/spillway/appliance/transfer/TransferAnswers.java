package io.spillway.appliance.transfer;

import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AssessmentAnswer;
import io.spillway.admin.OffloadedShareAnswer;
import io.spillway.admin.TransferAnswer;
import io.spillway.admin.TransferAnswer.FindingAnswer;
import io.spillway.admin.TransferAnswer.FindingCount;
import io.spillway.admin.TransferAnswer.Plan;
import io.spillway.admin.TransferAnswer.Progress;
import io.spillway.admin.TransferAnswer.Report;
import io.spillway.admin.TransferAnswer.RuleEffect;
import io.spillway.admin.TransferAnswer.Volume;
import io.spillway.admin.WorkState;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.policy.DurationText;
import io.spillway.tiering.targets.LineSpeeds;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.job.CopyAssessment;
import io.spillway.transfer.job.OffloadedShare;
import io.spillway.transfer.job.TransferJob;
import io.spillway.transfer.job.TransferJob.Phase;

/** Jobs as the API shows them. */
public final class TransferAnswers {
    private static final double SECONDS_PER_HOUR = 3600;

    private TransferAnswers() {}

    public static TransferAnswer of(TransferJob job) {
        return of(job, Optional.empty());
    }

    /** @param download replaces the assumed duration if it is longer */
    public static TransferAnswer of(TransferJob job, Optional<LineSpeeds.Estimate> download) {
        Tally plan = job.progress().of(Phase.PLAN);
        Tally copy = job.progress().of(Phase.COPY);
        Tally compared = job.progress().of(Phase.COMPARE);
        Report report = job.progress().phase() == Phase.COMPARE
                ? new Report(toObjectsAndBytes(compared, Count.TOTAL), toObjectsAndBytes(compared, Count.IDENTICAL),
                        toObjectsAndBytes(compared, Count.DIFFERENT), toObjectsAndBytes(compared, Count.EXPIRED),
                        toObjectsAndBytes(compared, Count.EXTRA))
                : null;
        Amount ahead = copy.get(Count.AHEAD);
        Volume done = toObjectsAndBytes(copy.get(Count.TOTAL)
                .plus(new Amount(ahead.objects(), Math.max(ahead.bytes(), job.progress().bytesInFlight()))));
        return new TransferAnswer(job.id(), job.request().kind(), job.request().source(),
                job.request().endpoint().map(URI::toString).orElse(null), job.request().destination(),
                job.request().account().value(), WorkState.of(job.state()),
                TransferAnswer.Phase.valueOf(job.progress().phase().name()),
                job.begun().toString(), job.ended().map(Instant::toString).orElse(null), job.rate(),
                job.problem().orElse(null), toPlanAnswer(job, download),
                new Progress(done, toObjectsAndBytes(copy.arrived()), toObjectsAndBytes(copy, Count.UNCHANGED),
                        job.state().isOver() ? 0 : job.remaining().toSeconds()),
                report, job.found().entrySet().stream().map(found -> new FindingCount(kebabCaseName(found.getKey()),
                        found.getKey().outcome(), found.getKey().isProblem(), found.getValue(),
                        found.getKey().isCaveat())).toList(),
                job.problems(),
                job.request().offload().map(terms -> new TransferAnswer.Selection(terms.policy(), terms.version(),
                        toObjectsAndBytes(plan, Count.DUE), toObjectsAndBytes(plan, Count.NOT_DUE),
                        toObjectsAndBytes(plan, Count.EXPIRING))).orElse(null),
                AssessmentAnswer.of(CopyAssessment.of(job, Instant.now())), job.request().asOf().orElse(null));
    }

    public static OffloadedShareAnswer of(OffloadedShare share) {
        TransferRequest request = share.last().request();
        return new OffloadedShareAnswer(share.id(), request.source(), request.bucket().value(), request.prefix(),
                request.excludes(),
                share.every().map(DurationText::format).orElse(null),
                share.nextRun().map(Instant::toString).orElse(null), of(share.last()));
    }

    public static FindingAnswer of(Finding finding) {
        return new FindingAnswer(kebabCaseName(finding.kind()), finding.kind().isProblem(), finding.name(),
                finding.detail());
    }

    private static Plan toPlanAnswer(TransferJob job, Optional<LineSpeeds.Estimate> download) {
        Tally plan = job.progress().of(Phase.PLAN);
        Amount moves = Amount.NONE;
        Amount expires = Amount.NONE;
        List<RuleEffect> rules = new ArrayList<>();
        for (Map.Entry<Tally.Effect, Amount> entry : plan.effects().entrySet()) {
            Tally.Effect effect = entry.getKey();
            moves = effect.expires() ? moves : moves.plus(entry.getValue());
            expires = effect.expires() ? expires.plus(entry.getValue()) : expires;
            rules.add(new RuleEffect(effect.policy(), effect.rule(), effect.expires() ? "expire" : "move",
                    effect.target().orElse(null), entry.getValue().objects(), entry.getValue().bytes()));
        }
        List<String> notes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        job.progress().survey().notices().forEach(notice -> (notice.warning() ? warnings : notes).add(notice.text()));
        if (expires.objects() > 0) {
            warnings.add("The rules in force would DELETE " + toObjectsAndBytes(expires)
                    + " at their next run, since imported objects keep their age.");
        }
        if (job.request().has(TransferRequest.Option.CHECKSUM) && !job.request().isExport()
                && plan.get(Count.UNCHANGED).bytes() > 0) {
            notes.add("The unchanged objects are read back. For those in a cloud, the provider may bill the download.");
        }
        long free = Math.max(0, job.progress().survey().free());
        // A put-back needs no space for the files in the quarantine.
        long staying = job.request().putBackPath().isPresent()
                ? plan.get(Count.FETCHED).bytes()
                : job.toCopy().bytes() - moves.bytes();
        if (staying > free) {
            warnings.add(job.request().isExport()
                    ? "The %s needs %s, and the folder has %s free.".formatted(job.request().kind(),
                            new DataSize(staying),
                            new DataSize(free))
                    : ("No rule moves %s by age or name, and the local disks can take %s. When they are"
                            + " full, the import"
                            + " waits until a rule makes space.").formatted(new DataSize(staying), new DataSize(free)));
        } else if (job.toCopy().bytes() > free && !job.request().isExport() && job.request().offload().isEmpty()) {
            notes.add("The local disks can take " + new DataSize(free) + ". Whenever they are full, the import runs the"
                    + " bucket's policy and releases the local copies of what has moved.");
        }
        long seconds = job.estimate().toSeconds();
        String assumption = "assuming %d MB/s and %,d objects a second".formatted(
                TransferJob.ASSUMED_BYTES_PER_SECOND / 1_000_000,
                job.assumedObjects()) + (job.rate() == 0 ? "" : ", limited to " + new DataSize(job.rate()) + "/s");
        if (download.isPresent() && download.get().seconds() > seconds) {
            seconds = download.get().seconds();
            assumption = download.get().basis();
        }
        return new Plan(plan.get(Count.TOTAL).objects(), plan.get(Count.TOTAL).bytes(),
                plan.get(Count.MARKERS).objects(),
                toObjectsAndBytes(plan, Count.NEW), toObjectsAndBytes(plan, Count.CHANGED),
                toObjectsAndBytes(plan, Count.UNCHANGED), seconds,
                Math.round(seconds / SECONDS_PER_HOUR * 100) / 100.0, assumption, toObjectsAndBytes(moves),
                toObjectsAndBytes(expires), rules,
                free, notes, warnings, job.progress().survey().notices().stream().filter(Notice::locks)
                        .map(Notice::text).findAny().orElse(null));
    }

    private static Volume toObjectsAndBytes(Tally tally, Count count) {
        return toObjectsAndBytes(tally.get(count));
    }

    private static Volume toObjectsAndBytes(Amount amount) {
        return new Volume(amount.objects(), amount.bytes());
    }

    private static String kebabCaseName(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

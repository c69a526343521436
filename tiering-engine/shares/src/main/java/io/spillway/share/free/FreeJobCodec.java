package io.spillway.share.free;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.share.free.FreeProgress.Phase;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.TransferRequest.Folder;

/** The stored form of a job, which {@code docs/internals/formats/free-source.md} describes. */
final class FreeJobCodec {
    static final RowCodec<FreeJob> CODEC = RowLayout.FREE_JOB.of(FreeJobCodec::read, FreeJobCodec::write);
    private static final String LEVEL_27_SUFFIX = "+";

    private FreeJobCodec() {}

    private static String write(FreeJob job) {
        FreeRequest request = job.request();
        FreeProgress progress = job.progress();
        List<List<?>> lines = new ArrayList<>();
        lines.add(List.of("job", job.begun(), job.state(), job.problem().orElse("")));
        lines.add(List.of("bucket", request.bucket(), request.prefix(), request.account()));
        lines.add(List.of("folder", request.folder().path(), request.folder().inode(), request.folder().granted()));
        lines.add(List.of("options", request.grace(), request.idle(), request.listOnly()));
        request.excludes().forEach(pattern -> lines.add(List.of("exclude", pattern)));
        lines.add(List.of("phase", progress.phase(), progress.cursor()));
        progress.graceEnd().ifPresent(end -> lines.add(List.of("grace-end", end)));
        progress.notices().forEach(notice -> lines.add(List.of("notice", notice)));
        writeAmounts("total", progress.totals(), lines);
        progress.tally().amounts().forEach((outcome, amount) -> lines
                .add(List.of(labelOf("outcome", outcome), outcome, amount.objects(), amount.bytes())));
        progress.doubts().findings().forEach((check, finding) -> lines.add(List.of("check", check, finding)));
        progress.doubts().accepted().forEach(loss -> lines.add(List.of("accepted", loss)));
        writeAmounts("target", progress.tally().targets(), lines);
        progress.tally().examples()
                .forEach(file -> lines
                        .add(List.of(labelOf("example", file.outcome()), file.outcome(), file.name(), file.detail())));
        return lines.stream().map(RowLayout.FREE_JOB.notation()::join).collect(Collectors.joining("\n"));
    }

    /** A node of format level 26 skips lines of an unknown name, but fails on an unknown outcome. */
    private static String labelOf(String label, Outcome outcome) {
        return outcome.compareTo(Outcome.STRANDED) > 0 ? label + LEVEL_27_SUFFIX : label;
    }

    private static void writeAmounts(String label, Map<?, Amount> amounts, List<List<?>> lines) {
        amounts.forEach((name, amount) -> lines.add(List.of(label, name, amount.objects(), amount.bytes())));
    }

    private static FreeJob read(String id, String text) {
        var lines = new Lines(text.lines().map(RowLayout.FREE_JOB.notation()::split).toList());
        List<String> job = lines.one("job");
        List<String> bucket = lines.one("bucket");
        List<String> folder = lines.one("folder");
        List<String> options = lines.one("options");
        List<String> phase = lines.one("phase");
        var request = new FreeRequest(
                new Folder(folder.get(1), Long.parseLong(folder.get(2)), Boolean.parseBoolean(folder.get(3))),
                new AccountName(bucket.get(3)), new ContainerName(bucket.get(1)), bucket.get(2),
                lines.values("exclude"),
                Duration.parse(options.get(1)), Duration.parse(options.get(2)), Boolean.parseBoolean(options.get(3)));
        var tally = new FreeTally(lines.amounts("outcome", Outcome::valueOf), lines.all("example")
                .map(line -> new FreeTally.Example(Outcome.valueOf(line.get(1)), line.get(2), line.get(3))).toList(),
                lines.amounts("target", name -> name));
        return new FreeJob(id, request, Instant.parse(job.get(1)), JobState.valueOf(job.get(2)),
                Optional.of(job.get(3)).filter(problem -> !problem.isEmpty()),
                new FreeProgress(Phase.valueOf(phase.get(1)), phase.get(2), tally,
                        lines.amounts("total", FreeProgress.Total::valueOf),
                        lines.values("grace-end").stream().map(Instant::parse).findFirst(), lines.values("notice"),
                        new Doubts(
                                lines.all("check").collect(Collectors.toMap(line -> line.get(1), line -> line.get(2))),
                                Set.copyOf(lines.values("accepted")))));
    }

    private record Lines(List<List<String>> words) {
        Stream<List<String>> all(String label) {
            return words.stream()
                    .filter(line -> line.getFirst().equals(label) || line.getFirst().equals(label + LEVEL_27_SUFFIX));
        }

        List<String> one(String label) {
            return all(label).findFirst().orElseThrow(() -> new IllegalArgumentException("it has no line " + label));
        }

        List<String> values(String label) {
            return all(label).map(line -> line.get(1)).toList();
        }

        <K> Map<K, Amount> amounts(String label, Function<String, K> key) {
            return all(label).collect(Collectors.toMap(line -> key.apply(line.get(1)),
                    line -> new Amount(Long.parseLong(line.get(2)), Long.parseLong(line.get(3)))));
        }
    }
}

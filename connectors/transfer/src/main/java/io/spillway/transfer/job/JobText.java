package io.spillway.transfer.job;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.transfer.Finding;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Tally.Amount;
import io.spillway.transfer.Tally.Count;
import io.spillway.transfer.Tally.Effect;
import io.spillway.transfer.Transfer.Notice;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.TransferRequest.Route;
import io.spillway.transfer.job.TransferJob.Phase;
import io.spillway.transfer.job.TransferJob.Progress;
import io.spillway.transfer.job.TransferJob.Survey;

/**
 * The stored form of a job: lines of URL-encoded words, as {@code docs/internals/formats/transfer-jobs.md} describes
 * them.
 */
final class JobText {
    private JobText() {}

    static String line(Object... words) {
        return RowLayout.TRANSFER.notation().join(List.of(words));
    }

    /** The decoded words of one line. */
    record Words(List<String> all) {
        static Words of(String line) {
            return new Words(RowLayout.TRANSFER.notation().split(line));
        }

        String text(int index) {
            return all.get(index);
        }

        long number(int index) {
            return Long.parseLong(all.get(index));
        }

        Optional<String> optional(int index) {
            return Optional.of(all.get(index)).filter(word -> !word.isEmpty());
        }

        Amount amount(int index) {
            return new Amount(number(index), number(index + 1));
        }
    }

    static String write(TransferJob job) {
        TransferRequest request = job.request();
        Progress progress = job.progress();
        List<String> lines = new ArrayList<>();
        lines.add(line("job", job.begun(), job.state(), job.rate(), job.problem().orElse(""),
                job.ended().map(Instant::toString).orElse("")));
        lines.add(line("bucket", request.account(), request.bucket(), request.prefix()));
        lines.add(switch (request.route()) {
            case Route.FromFolder(Folder it) -> line("route", "from-folder", it.path(), it.inode(), it.granted());
            case Route.ToFolder(Folder it) -> line("route", "to-folder", it.path(), it.inode(), it.granted());
            case Route.FromS3 it -> line("route", "from-s3", it.bucket(), it.prefix(),
                    it.endpoint().map(URI::toString).orElse(""), it.region(), it.authorities().orElse(""));
        });
        request.excludes().forEach(pattern -> lines.add(line("exclude", pattern)));
        request.options().stream().sorted().forEach(option -> lines.add(line("option", option)));
        request.acceptedLosses().stream().sorted().forEach(loss -> lines.add(line("accept", loss)));
        request.putBackPath().ifPresent(path -> lines.add(line("put-back", path)));
        request.asOf().ifPresent(moment -> lines.add(line("as-of", moment)));
        request.offload().ifPresent(terms -> {
            lines.add(line("offload", terms.policy(), terms.version(), terms.every().map(Duration::toString).orElse(""),
                    terms.scheduled()));
            terms.mounts().forEach(mount -> lines.add(line("mount", mount)));
        });
        lines.add(line("progress", progress.phase(), progress.cursor(), progress.copying().toMillis(),
                progress.survey().free(), progress.survey().headroom()));
        progress.survey().notices()
                .forEach(notice -> lines
                        .add(line("notice", notice.text(), notice.warning()) + (notice.locks() ? " true" : "")));
        for (Phase phase : Phase.values()) {
            Tally tally = progress.of(phase);
            Arrays.stream(Count.values()).filter(count -> tally.get(count).objects() > 0).forEach(
                    count -> lines
                            .add(line(count.isReadBack() ? "read-back" : "count", phase, count,
                                    tally.get(count).objects(), tally.get(count).bytes())));
            tally.effects().forEach((effect, amount) -> lines.add(line("effect", phase, effect.policy(), effect.rule(),
                    effect.target().orElse(""), amount.objects(), amount.bytes())));
            tally.found().forEach((kind, number) -> lines.add(line("found", phase, kind, number)));
        }
        return String.join("\n", lines);
    }

    static TransferJob read(String id, String text) {
        Map<String, List<Words>> lines = text.lines().map(Words::of)
                .collect(Collectors.groupingBy(line -> line.text(0)));
        Words bucket = one(lines, "bucket");
        TransferRequest request = new TransferRequest(route(one(lines, "route")), new AccountName(bucket.text(1)),
                new ContainerName(bucket.text(2)), bucket.text(3), all(lines, "exclude").map(it -> it.text(1)).toList(),
                all(lines, "option").map(it -> Option.valueOf(it.text(1))).collect(Collectors.toSet()),
                all(lines, "offload").findFirst().map(it -> new TransferRequest.Offload(it.text(1), it.number(2),
                        all(lines, "mount").map(mount -> mount.text(1)).toList(), it.optional(3).map(Duration::parse),
                        Boolean.parseBoolean(it.text(4)))),
                all(lines, "put-back").findFirst().map(it -> it.text(1)),
                all(lines, "accept").map(it -> it.text(1)).collect(Collectors.toSet()),
                all(lines, "as-of").findFirst().map(it -> Instant.parse(it.text(1))));
        Map<Phase, Tally> tallies = new EnumMap<>(Phase.class);
        Stream.concat(all(lines, "count"), all(lines, "read-back"))
                .forEach(it -> tally(tallies, it).add(Count.valueOf(it.text(2)), it.amount(3)));
        all(lines, "effect")
                .forEach(
                        it -> tally(tallies, it).add(new Effect(it.text(2), it.text(3), it.optional(4)), it.amount(5)));
        all(lines, "found").forEach(it -> tally(tallies, it).add(Finding.Kind.valueOf(it.text(2)), it.number(3)));
        Words at = one(lines, "progress");
        Survey survey = new Survey(
                all(lines, "notice").map(it -> new Notice(it.text(1), Boolean.parseBoolean(it.text(2)),
                        it.all().size() > 3 && Boolean.parseBoolean(it.text(3)))).toList(),
                at.number(4), at.number(5));
        Words job = one(lines, "job");
        return new TransferJob(id, request, Instant.parse(job.text(1)), JobState.valueOf(job.text(2)), job.number(3),
                new Progress(Phase.valueOf(at.text(1)), at.text(2), survey, tallies, Duration.ofMillis(at.number(3)),
                        0),
                job.optional(4), job.optional(5).map(Instant::parse));
    }

    private static Route route(Words line) {
        return switch (line.text(1)) {
            case "from-folder" -> new Route.FromFolder(folder(line));
            case "to-folder" -> new Route.ToFolder(folder(line));
            case "from-s3" -> new Route.FromS3(line.text(2), line.text(3), line.optional(4).map(URI::create),
                    line.text(5), line.optional(6));
            default -> throw new IllegalArgumentException("its route " + line.text(1) + " is unknown");
        };
    }

    private static Folder folder(Words line) {
        return new Folder(line.text(2), line.number(3), Boolean.parseBoolean(line.text(4)));
    }

    private static Tally tally(Map<Phase, Tally> tallies, Words line) {
        return tallies.computeIfAbsent(Phase.valueOf(line.text(1)), _ -> new Tally());
    }

    private static Stream<Words> all(Map<String, List<Words>> lines, String name) {
        return lines.getOrDefault(name, List.of()).stream();
    }

    private static Words one(Map<String, List<Words>> lines, String name) {
        return all(lines, name).findFirst().orElseThrow(() -> new IllegalArgumentException("it has no line " + name));
    }
}

package io.spillway.tier.recall;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.job.JobState;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.object.ArchivedObjects.Speed;
import io.spillway.cluster.api.state.Notation;
import io.spillway.cluster.api.state.RowCodec;
import io.spillway.cluster.api.state.RowLayout;
import io.spillway.cluster.api.transition.Candidates.ContainerEntry;
import io.spillway.tier.recall.RecallJob.Amount;
import io.spillway.tier.recall.RecallWalk.Position;

/** The stored form of a recall: lines of a name and a value. */
final class RecallJobCodec {
    static final RowCodec<RecallJob> ROWS = RowLayout.RECALL.of(RecallJobCodec::read, RecallJobCodec::write);
    private static final String TARGET_PREFIX = "target.";
    private static final String TAG_PREFIX = "tag.";

    private RecallJobCodec() {}

    static String write(RecallJob job) {
        List<String> lines = new ArrayList<>();
        RecallSelection selection = job.selection();
        selection.bucket().ifPresent(bucket -> {
            add(lines, "bucket", bucket.name().value());
            add(lines, "account", bucket.account().value());
            add(lines, "container", bucket.ref().value());
        });
        if (!selection.namespace().isDefault()) {
            add(lines, "namespace", selection.namespace());
        }
        add(lines, "prefix", selection.prefix());
        selection.policy().ifPresent(policy -> add(lines, "policy", policy));
        selection.rule().ifPresent(rule -> add(lines, "rule", rule));
        selection.since().ifPresent(since -> add(lines, "since", since));
        selection.before().ifPresent(before -> add(lines, "before", before));
        selection.tags().forEach(tag -> add(lines, TAG_PREFIX + URLEncoder.encode(tag, StandardCharsets.UTF_8), ""));
        selection.rollbackTo().ifPresent(version -> add(lines, "rollback-to", version));
        add(lines, "with-staying", selection.staying());
        add(lines, "staying", job.staying());
        add(lines, "stays", job.stays());
        add(lines, "speed", job.speed());
        add(lines, "begun", job.begun());
        add(lines, "state", job.state().countingName());
        add(lines, "left", job.left());
        job.problem().ifPresent(problem -> add(lines, "problem", problem));
        job.found().forEach((target, amount) -> add(lines, TARGET_PREFIX + target,
                amount.objects() + " " + amount.bytes() + " " + amount.remoteObjects()
                        + (amount.localObjects() == 0 ? "" : " " + amount.localObjects() + " " + amount.localBytes())));
        job.cursor().at().ifPresent(place -> {
            add(lines, "at.bucket", place.bucket());
            add(lines, "at.container", place.container());
            add(lines, "at.within", place.within());
            add(lines, "at.former", place.former());
        });
        add(lines, "round", job.cursor().round());
        add(lines, "asked", job.cursor().asked());
        return String.join("\n", lines);
    }

    private static void add(List<String> lines, String name, Object value) {
        lines.add(Notation.property(name, value));
    }

    static RecallJob read(String id, String text) {
        Map<String, String> values = Notation.properties(text);
        Optional<ContainerEntry> bucket = find(values, "bucket").map(name -> new ContainerEntry(
                new ContainerRef(get(values, "container")), new AccountName(get(values, "account")),
                new ContainerName(name)));
        var selection = new RecallSelection(
                find(values, "namespace").map(NamespaceName::new).orElse(NamespaceName.DEFAULT),
                bucket, get(values, "prefix"), find(values, "policy"),
                find(values, "rule"), find(values, "since").map(Instant::parse),
                find(values, "before").map(Instant::parse),
                values.keySet().stream().filter(name -> name.startsWith(TAG_PREFIX)).sorted()
                        .map(name -> URLDecoder.decode(name.substring(TAG_PREFIX.length()), StandardCharsets.UTF_8))
                        .toList(),
                Boolean.parseBoolean(values.get("with-staying")), find(values, "rollback-to").map(Long::valueOf));
        Map<String, Amount> found = new HashMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(TARGET_PREFIX)) {
                String[] numbers = value.split(" ", -1);
                found.put(name.substring(TARGET_PREFIX.length()), new Amount(Long.parseLong(numbers[0]),
                        Long.parseLong(numbers[1]), Double.parseDouble(numbers[2]),
                        numbers.length > 3 ? Long.parseLong(numbers[3]) : 0,
                        numbers.length > 3 ? Long.parseLong(numbers[4]) : 0));
            }
        });
        return new RecallJob(id, selection, Instant.parse(get(values, "stays")),
                Speed.valueOf(get(values, "speed")), Instant.parse(get(values, "begun")),
                JobState.ofCountingName(get(values, "state")), found,
                Long.parseLong(values.getOrDefault("staying", "0")),
                Long.parseLong(get(values, "left")),
                find(values, "problem"), new RecallJob.Cursor(find(values, "at.bucket")
                        .map(at -> new Position(at, get(values, "at.container"), get(values, "at.within"),
                                Boolean.parseBoolean(get(values, "at.former")))),
                        Integer.parseInt(get(values, "round")), Long.parseLong(get(values, "asked"))));
    }

    private static Optional<String> find(Map<String, String> values, String name) {
        return Optional.ofNullable(values.get(name));
    }

    private static String get(Map<String, String> values, String name) {
        return find(values, name).orElseThrow(() -> new IllegalArgumentException("it has no " + name));
    }
}

package io.spillway.admin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.Plural;
import org.jspecify.annotations.Nullable;

/**
 * What a share holds, and what offloading it would free and cost. {@code bytes} are file sizes, with each hard link
 * counted; {@code usedBytes} is the space on disk. The groups' {@code coldBytes} and the {@code coldFolders} are those
 * of the scenario at the index {@code suggested}. {@code accessTimeWarning} is null if access times look sound. The
 * figures are incomplete if anything was {@code unreadable}; {@code errors} names the first such entries.
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SurveyAnswer(String folder, Instant asOf, long files, long bytes, long usedBytes, List<Group> byIdleTime,
        List<Group> byTopFolder, List<Group> byOwner, List<Group> byType, List<Group> coldFolders,
        List<Scenario> scenarios, int suggested, @Nullable String accessTimeWarning, long snapshotFolders,
        long unreadable, List<String> errors, List<String> notes) {

    /** Some files of the share. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Group(String name, long files, long bytes, long coldBytes) {}

    /** The files that are due under the text of a {@code policy}, and the disk space that their removal would free. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Scenario(String name, String policy, long files, long bytes, long freedBytes, long uploadSeconds,
            List<Quote> quotes) {}

    /**
     * The cost of a scenario's files at one price location: the upload and twelve months of storage, and one download
     * of them all. {@code saving} is the yearly price of the freed space less both, because files are read back before
     * they are freed; null without a local cost. The amounts are lower bounds unless the prices are {@code complete}.
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Quote(String location, String currency, double firstYear, double recall, @Nullable Double saving,
            boolean complete) {}

    /** A survey on the appliance, with its job's {@code state}. Its {@code result} is null until it is done. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record SurveyJobAnswer(String id, String folder, @Nullable String bucket, List<String> exclude,
            Instant begun, WorkState state, @Nullable String problem,
            long files, @Nullable SurveyAnswer result) {}

    public Scenario suggestedScenario() {
        return scenarios.get(suggested);
    }

    /** Returns the lists of groups that are not empty, by heading, in the order of a report. */
    public Map<String, List<Group>> breakdowns() {
        Map<String, List<Group>> all = new LinkedHashMap<>();
        all.put("By idle time", byIdleTime);
        all.put("By top folder", byTopFolder);
        all.put("By owner", byOwner);
        all.put("By type", byType);
        all.put("Largest cold folders", coldFolders);
        all.values().removeIf(List::isEmpty);
        return all;
    }

    /** Returns what a reader must know before trusting the figures. */
    public List<String> warnings() {
        List<String> all = new ArrayList<>();
        if (accessTimeWarning != null) {
            all.add(accessTimeWarning);
        }
        if (unreadable > 0) {
            all.add("The survey is incomplete: " + Plural.count(unreadable, "path") + " could not be read ("
                    + String.join("; ", errors) + (unreadable > errors.size() ? "; and more" : "")
                    + "). Run it as a user who may read the whole share.");
        }
        return all;
    }
}

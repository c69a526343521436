package io.spillway.admin;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/**
 * What a configuration folder describes, in the order in which it is applied.
 *
 * @param omitted the settings of the appliance that no folder holds, for people
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record ResourcesAnswer(List<DeclaredResource> resources, List<String> omitted) {
    /**
     * One namespace, account, target, price, webhook, alert, bucket, replication or policy.
     *
     * @param name with the prefix of its namespace, such as {@code lab~cold}
     * @param secrets the names of its secret settings
     * @param removal how a person removes it; null if pruning does
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record DeclaredResource(String kind, String name, Map<String, String> settings, List<String> secrets,
            @Nullable String removal) {}

    /**
     * How a resource differs from its description.
     *
     * @param undeclared settings that it keeps although the description lacks them
     * @param notes what a person must know, such as a new recovery key
     * @param problem null unless the description is invalid
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record ResourceChange(String kind, String name, boolean created, List<SettingChange> settings,
            List<String> undeclared, List<String> notes, @Nullable SettingProblem problem) {
        public boolean changes() {
            return created || !settings.isEmpty();
        }
    }

    /** A value is null where the setting is absent. Secrets are masked. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record SettingChange(String key, @Nullable String before, @Nullable String after) {}

    /** The {@code key} is empty if no single setting is at fault. The {@code line} is that in a policy's text, or 0. */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record SettingProblem(String key, int line, String message) {}

    /**
     * How an appliance differs from a folder.
     *
     * @param kept resources that stay although the folder lacks them
     * @param effects what each changed policy does and costs, for people
     */
    @Serdeable
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Differences(List<ResourceChange> changes, List<DeclaredResource> removed, List<DeclaredResource> kept,
            Map<String, String> effects, List<String> unsetVariables) {
        public boolean matches() {
            return changes.isEmpty() && removed.isEmpty() && kept.isEmpty();
        }

        public long steps() {
            return changes.stream().filter(ResourceChange::changes).count() + removed.size();
        }
    }

    /** The text of each file of a configuration folder, by its path. */
    @Serdeable
    public record ExportedFiles(Map<String, String> files) {}
}

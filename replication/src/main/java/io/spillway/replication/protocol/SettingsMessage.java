package io.spillway.replication.protocol;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.spillway.replication.status.SettingDifference;

/** How the primary reads and changes the secondary's settings. Entries are named {@code KIND/ID}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@")
@JsonSubTypes({@JsonSubTypes.Type(value = SettingsMessage.Read.class, name = "read"),
        @JsonSubTypes.Type(value = SettingsMessage.Outline.class, name = "outline"),
        @JsonSubTypes.Type(value = SettingsMessage.Fetch.class, name = "fetch"),
        @JsonSubTypes.Type(value = SettingsMessage.Values.class, name = "values"),
        @JsonSubTypes.Type(value = SettingsMessage.Write.class, name = "write"),
        @JsonSubTypes.Type(value = SettingsMessage.Rebase.class, name = "rebase"),
        @JsonSubTypes.Type(value = SettingsMessage.Report.class, name = "report"),
        @JsonSubTypes.Type(value = SettingsMessage.Written.class, name = "written")})
public sealed interface SettingsMessage {
    /**
     * Asks for an {@link Outline}.
     *
     * @param name what the primary calls the secondary
     * @param consent whether target credentials travel
     */
    record Read(long epoch, String name, boolean consent) implements SettingsMessage {}

    /**
     * The digests of the secondary's settings.
     *
     * @param ticket must accompany changes, so that a delayed one cannot undo a later comparison
     * @param kinds the kinds that the site could read, each as {@code KIND/}
     * @param base each entry's state when the sites last agreed
     * @param baseEpoch the epoch in which the site last received settings; 0 for never
     * @param led whether it has been the primary since
     * @param retained credentials that it keeps although the consent has ended
     * @param shredded the IDs of the encryption keys that it has destroyed
     * @param diverged present if it was reverted or cloned as the primary, so that it may not descend from the base
     * @param replacedRootKeys digests of the root keys that it has replaced, of which the primary may have copies
     */
    record Outline(long ticket, Set<String> kinds, Map<String, String> digests, Map<String, String> base,
            long baseEpoch,
            boolean led,
            Set<String> pinned, Set<String> features, List<String> retained,
            Set<String> shredded, Optional<Boolean> diverged,
            Optional<Set<String>> replacedRootKeys) implements SettingsMessage {}

    /** Asks for the {@link Values} of entries of one kind; the answer may cover only the first of them. */
    record Fetch(List<String> names) implements SettingsMessage {}

    record Values(List<Value> values) implements SettingsMessage {}

    /** @param text empty if there is no such entry */
    record Value(String name, String digest, Optional<String> text) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** Stores entries of one kind, each only if the secondary's still has the expected digest. */
    record Write(long ticket, List<Value> values, Map<String, String> expected) implements SettingsMessage {}

    /**
    * Changes entries of the secondary's base.
    *
    * @param complete whether the base is now that of this epoch
    */
    record Rebase(long ticket, Map<String, String> base, boolean complete) implements SettingsMessage {}

    /** Ends a comparison. */
    record Report(long ticket, List<SettingDifference> differences) implements SettingsMessage {}

    /** Answers {@link Write}, {@link Rebase} and {@link Report}. */
    record Written(List<SettingDifference> refused) implements SettingsMessage {}
}

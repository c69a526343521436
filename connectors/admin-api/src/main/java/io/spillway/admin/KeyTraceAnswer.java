package io.spillway.admin;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.verdict.CommandClaims;
import org.jspecify.annotations.Nullable;

/**
 * What an access key has created or granted, directly or through credentials that come from it.
 *
 * @param notTraced what no finding covers
 */
@Serdeable
public record KeyTraceAnswer(String accessKeyId, List<KeyFinding> findings, String notTraced,
        @Nullable AssessmentAnswer assessment) {
    /** Assesses whether all that comes from the key is revoked. */
    public KeyTraceAnswer(String accessKeyId, List<KeyFinding> findings, String notTraced) {
        this(accessKeyId, findings, notTraced,
                AssessmentAnswer
                        .of(CommandClaims.change(findings.stream().allMatch(finding -> finding.state.equals("revoked")),
                                "something that comes from the key is not revoked; review it")));
    }

    /**
     * @param state revocable, revoked, review (it cannot be undone safely) or unknown (its author is not recorded)
     * @param subject the ARN of an IAM entity or a bucket
     * @param document the policy or ACL before the revocation, or the empty text
     */
    @Serdeable
    public record KeyFinding(String state, String subject, String what, String document) {}

    /** What a reader must know besides the findings since this time; may be empty. */
    public String scope(Instant since) {
        if (since.equals(Instant.EPOCH)) {
            return findings.isEmpty() ? "No user, key, role or grant comes from this key." : "";
        }
        return (findings.isEmpty() ? "Nothing was found in this period. " : "") + "What the key granted before " + since
                + " is not listed and stays in force; trace without a time to see it.";
    }

    public String revocationNotice() {
        return "Key " + accessKeyId + " and its sessions no longer work."
                + " Do not enable it, or they work again; delete it.";
    }

    /** The findings under headings for people. */
    public Map<String, List<KeyFinding>> sections() {
        return findings.stream().collect(Collectors.groupingBy(finding -> switch (finding.state) {
            case "revocable" -> "Revoking the key removes";
            case "revoked" -> "Revoked";
            case "review" -> "NOT revoked, because it cannot be undone safely; review it";
            default -> "NOT revoked, because its author is not recorded; review it";
        }, LinkedHashMap::new, Collectors.toList()));
    }
}

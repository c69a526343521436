package io.spillway.cloud.azure.fake;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

import static io.spillway.cloud.azure.fake.Answer.element;
import static io.spillway.cloud.azure.fake.Refusal.require;

/** One version of a block blob. A property that it does not have is null. */
final class Blob {
    static final String ARCHIVE = "Archive";

    final String name;
    final List<Block> blocks;
    final Map<String, String> metadata;
    final String md5;
    String tier;
    long sequence;
    String etag;
    String version;
    boolean current = true;
    Instant created;
    Instant modified;
    Instant immutableUntil;
    String policyMode;
    boolean legalHold;
    String copyStatus;
    Instant copied;
    Rehydration rehydration;
    /** Set while the blob is soft-deleted. */
    Integer remainingDays;

    /** @param id empty for the content of Put Blob, which no block list shows */
    record Block(String id, ByteBuffer bytes) {}

    record Rehydration(String tier, String priority, Instant done) {
        /** Takes as long as Microsoft allows itself. */
        static Rehydration begin(Request request, Instant now) {
            String priority = request.headers().getOrDefault("x-ms-rehydrate-priority", "Standard");
            require(priority.matches("High|Standard"), 400, "InvalidHeaderValue");
            return new Rehydration(request.header("x-ms-access-tier"), priority,
                    now.plus(Duration.ofHours(priority.equals("High") ? 1 : 15)));
        }
    }

    Blob(String name, List<Block> blocks, Map<String, String> metadata, String md5, String tier) {
        this.name = name;
        this.blocks = blocks;
        this.metadata = metadata;
        this.md5 = md5;
        this.tier = tier;
    }

    int length() {
        return blocks.stream().mapToInt(block -> block.bytes().remaining()).sum();
    }

    List<ByteBuffer> bytes(int from, int to) {
        List<ByteBuffer> pieces = new ArrayList<>();
        int offset = 0;
        for (Block block : blocks) {
            int size = block.bytes().remaining();
            int first = Math.clamp((long) from - offset, 0, size);
            pieces.add(block.bytes().slice(first, Math.clamp((long) to - offset, 0, size) - first));
            offset += size;
        }
        return pieces;
    }

    boolean matches(String condition) {
        return condition.equals("*") || condition.replace("\"", "").equals(etag);
    }

    void requireOnline() {
        require(!tier.equals(ARCHIVE), 409, rehydration == null ? "BlobArchived" : "BlobBeingRehydrated");
    }

    void requireMutable(Instant at) {
        require(!legalHold, 409, "BlobImmutableDueToLegalHold");
        require(immutableUntil == null || !immutableUntil.isAfter(at), 409, "BlobImmutableDueToPolicy");
    }

    private String archiveStatus() {
        return rehydration == null ? null : "rehydrate-pending-to-" + rehydration.tier().toLowerCase(Locale.ROOT);
    }

    private String priority() {
        return rehydration == null ? null : rehydration.priority();
    }

    private Boolean isCurrentVersion() {
        return current && version != null ? true : null;
    }

    Answer identify(Answer answer) {
        return answer.with("ETag", '"' + etag + '"').with("Last-Modified", modified).with("x-ms-version-id", version)
                .with("x-ms-request-server-encrypted", true);
    }

    /** The headers of Get Blob, which say nothing of the tier. */
    Answer describe(Answer answer) {
        metadata.forEach((key, value) -> answer.with(Request.METADATA + key, value));
        return identify(answer).with(answer.status() == 206 ? "x-ms-blob-content-md5" : "Content-MD5", md5)
                .with("Content-Type", "application/octet-stream").with("x-ms-blob-type", "BlockBlob")
                .with("x-ms-creation-time", created).with("x-ms-is-current-version", isCurrentVersion())
                .with("x-ms-immutability-policy-until-date", immutableUntil)
                .with("x-ms-immutability-policy-mode", policyMode)
                .with("x-ms-legal-hold", legalHold ? true : null).with("x-ms-copy-status", copyStatus)
                .with("x-ms-copy-completion-time", copied);
    }

    Answer properties() {
        return describe(Answer.of(200, bytes(0, length()))).with("x-ms-access-tier", tier)
                .with("x-ms-archive-status", archiveStatus()).with("x-ms-rehydrate-priority", priority());
    }

    String listed(List<String> include) {
        StringBuilder xml = new StringBuilder("<Blob>" + element("Name", name) + element("VersionId", version)
                + element("IsCurrentVersion", isCurrentVersion())
                + element("Deleted", remainingDays == null ? null : true)
                + "<Properties>" + element("RemainingRetentionDays", remainingDays)
                + element("Creation-Time", created)
                + element("Last-Modified", modified) + element("Etag", etag) + element("Content-Length", length())
                + element("Content-MD5", Objects.toString(md5, "")) + element("BlobType", "BlockBlob")
                + element("AccessTier", tier)
                + element("ArchiveStatus", archiveStatus()) + element("RehydratePriority", priority()));
        if (include.contains("copy")) {
            xml.append(element("CopyStatus", copyStatus)).append(element("CopyCompletionTime", copied));
        }
        if (include.contains("immutabilitypolicy")) {
            xml.append(element("ImmutabilityPolicyUntilDate", immutableUntil))
                    .append(element("ImmutabilityPolicyMode", policyMode));
        }
        if (include.contains("legalhold") && legalHold) {
            xml.append(element("LegalHold", true));
        }
        xml.append("</Properties>");
        if (include.contains("metadata")) {
            xml.append("<Metadata>");
            metadata.forEach((key, value) -> xml.append(element(key, value)));
            xml.append("</Metadata>");
        }
        return xml.append("<OrMetadata /></Blob>").toString();
    }
}

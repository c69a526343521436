package io.spillway.admin;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.cluster.api.text.PrintableWriter;
import org.jspecify.annotations.Nullable;
/**
 * A function, with its current version.
 *
 * @param problem why it cannot run as deployed
 */
@Serdeable
public record FunctionAnswer(String account, String name, FunctionVersionAnswer version, FunctionUsage usage,
        @Nullable String problem) {
    /**
     * A module and its settings.
     *
     * @param environment names only; values are never returned
     */
    @Serdeable
    public record FunctionVersionAnswer(int version, Instant created, String sha256, long moduleBytes, List<String> on,
            String filter, String role,
            List<String> environment, List<String> hosts, long memoryBytes, long timeoutMillis, long outputBytes,
            int retries) {}

    /** Totals of the nodes that answer, since each started. */
    @Serdeable
    public record FunctionUsage(long succeeded, long rejected, long failed, long deferred, double millis,
            long peakMemoryBytes, long readBytes, long writtenBytes) {
        public long runs() {
            return succeeded + rejected + failed;
        }
    }

    /** How an invocation has ended. */
    @Serdeable
    public enum RunStatus {
        @JsonProperty("succeeded")
        SUCCEEDED,
        @JsonProperty("rejected")
        REJECTED,
        @JsonProperty("failed")
        FAILED,
        @JsonProperty("deferred")
        DEFERRED;

        /** Returns the name that users and the REST API see. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One invocation. */
    @Serdeable
    public record FunctionRun(Instant time, String node, int version, String event, String object, RunStatus status,
            String reason, double millis, long memoryBytes, List<String> log) {}

    /**
     * A dry run.
     *
     * @param effects the writes, tags and HTTP calls that a real run would make
     * @param output the first MiB, in Base64
     */
    @Serdeable
    public record FunctionDryRun(String event, RunStatus status, String reason, double millis, long memoryBytes,
            List<String> log, List<String> effects,
            @Nullable String contentType, String output, long outputBytes) {
        private static final int PREVIEW = 4096;

        /** The start of the output, without control characters; empty if it is binary. */
        public String preview() {
            String text = new String(Base64.getDecoder().decode(output), StandardCharsets.UTF_8);
            String start = text.length() > PREVIEW ? text.substring(0, PREVIEW) + "..." : text;
            return start.indexOf(0) >= 0
                    ? ""
                    : start.lines().map(PrintableWriter::line).collect(Collectors.joining("\n"));
        }
    }

    /**
     * What an account's functions use, and may use.
     *
     * @param maxRunMillis per minute on each node; null if unlimited
     */
    @Serdeable
    public record FunctionQuotaAnswer(String account, long functions, long maxFunctions, long moduleBytes,
            long maxModuleBytes, @Nullable Long maxRunMillis) {}

    /** An uploaded part of a module. */
    @Serdeable
    public record ModulePart(String part) {}
}

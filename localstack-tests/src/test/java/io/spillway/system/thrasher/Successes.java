package io.spillway.system.thrasher;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.command.CommandProcess;

/**
 * Holds the exit code 0 of a command against the model, where reading the objects back would not show that it was wrong.
 * Builds that predate verdicts are spared.
 */
final class Successes {
    private Successes() {}

    /** An inline object is safe in its bucket's backup until it is packed. */
    static void requireTiered(Deployment on, ModelBucket bucket) throws Exception {
        require(on, "policy run", List.of(bucket), ModelBucket.COLD,
                piece -> piece.hasNonNull("remote") || piece.path("inline").asBoolean());
    }

    static void requireRecalled(Deployment on, ModelBucket bucket) throws Exception {
        require(on, "object recall", List.of(bucket), ModelBucket.COLD,
                piece -> !piece.path("chunks").isEmpty() || piece.path("inline").asBoolean());
    }

    static void requireEvacuated(Deployment on, String target) throws Exception {
        require(on, "target evacuate",
                on.atPrimary().filter(bucket -> bucket.tenant.namespace.equals(Site.DEFAULT)).toList(), "",
                piece -> !List.of(piece.at("/remote/target").asText().split("\\+", -1)).contains(target));
    }

    static void requireDrained(Deployment on, String volume) throws Exception {
        require(on, "volume drain", on.atPrimary().toList(), "",
                piece -> !piece.path("chunks").findValuesAsText("volume").contains(volume));
    }

    /** Runs {@code site verify} at a moment at which the sites may differ. */
    static void tryVerify(Deployment on, String namespace, String options) throws Exception {
        if (!PolicyActions.isThisBuild(on)) {
            return;
        }
        CommandProcess verify = on.primary.attempt(namespace, "site verify" + options);
        on.note("site verify exits with " + verify.code());
        for (ModelBucket bucket : on.model.buckets) {
            if (verify.code() == 0 && bucket.home.isEmpty() && bucket.tenant.namespace.equals(namespace)) {
                Thrasher.require(on.model.violations(on.secondary(), bucket, _ -> false).stream()
                        .map("site verify exits with 0, but at the secondary "::concat).toList());
            }
        }
    }

    /** Requires that each metachunk of the model's objects with this prefix is where the command says. */
    private static void require(Deployment on, String command, List<ModelBucket> buckets, String prefix,
            Predicate<JsonNode> placed) throws Exception {
        if (!PolicyActions.isThisBuild(on)) {
            return;
        }
        List<String> found = new ArrayList<>();
        for (ModelBucket bucket : buckets) {
            for (String key : bucket.keys().stream().filter(any -> any.startsWith(prefix)).toList()) {
                on.primary.json(bucket.tenant.namespace, "object explain", bucket.name + "/" + key)
                        .requiredAt("/placement/metachunks").valueStream().filter(placed.negate()).findFirst()
                        .ifPresent(piece -> found
                                .add("%s exits with 0, but %s/%s has %s".formatted(command, bucket, key, piece)));
            }
        }
        Thrasher.require(found);
    }
}

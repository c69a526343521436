package io.spillway.system.packages;

import java.io.IOException;
import java.util.Random;

import io.spillway.system.appliance.Bucket;
import io.spillway.system.packages.ThrowawayMachine.Said;

import static org.assertj.core.api.Assertions.assertThat;

/** The job that every package must do: store an object, tier it by a policy, and read it back from the target. */
final class TieringJob {
    static final String KEY = "cold.bin";

    private TieringJob() {}

    /** Runs a Bash script next to the node. */
    interface Shell {
        Said run(String script) throws IOException, InterruptedException;
    }

    static byte[] body() {
        byte[] body = new byte[300_000];
        new Random(1).nextBytes(body);
        return body;
    }

    /**
     * @param bucket named "kept"
     * @param target a folder that the node can write to
     */
    static void run(Bucket bucket, String target, Shell shell) throws IOException, InterruptedException {
        bucket.put(KEY, body());
        String explained = shell.run("""
                set -e
                policy=$(mktemp --suffix .yaml)
                echo '{apiVersion: spillway/v1, policy: archive, applies: {containers: [kept]},
                  rules: [{name: old, when: object.age > days(30), then: {tier: cold}}]}' >"$policy"
                spillway target add cold --type directory --path %s --save-key "$policy.key"
                spillway key recovery check --recovery-key "$policy.key"
                spillway policy apply "$policy" --yes
                spillway policy run archive --at +31d --wait
                spillway policy run archive --at +33d --wait
                spillway object explain kept/%s --json
                """.formatted(target, KEY)).successful();
        assertThat(explained.replaceAll("\\s", "")).contains("\"remote\":{\"target\":\"cold\"")
                .doesNotContain("\"volume\":");
        assertThat(bucket.read(KEY)).contains(body());
    }
}

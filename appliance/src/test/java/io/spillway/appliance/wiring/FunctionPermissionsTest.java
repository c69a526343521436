package io.spillway.appliance.wiring;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.RequestContext;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.Deployment.Limits;
import io.spillway.functions.api.Deployments;
import io.spillway.functions.api.FunctionId;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.api.Outcome;
import io.spillway.functions.runtime.WasmRuntime;
import io.spillway.policy.access.AccessPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

/** Host calls against the real store and its authoriser. */
class FunctionPermissionsTest implements Deployments {
    private static final ContainerName BUCKET = new ContainerName("photos");
    private static final Deployment TAGGER = new Deployment(new FunctionId(AccountName.DEFAULT, "tagger"), 1,
            Instant.EPOCH, "",
            List.of(), Optional.empty(), Map.of(), List.of(), new Limits(1 << 20, Duration.ofMinutes(1), 0), 0);

    @Test
    void theRoleAndTheBucketPolicyDecide(@TempDir Path folder) throws Exception {
        AccessPolicy policy = AccessPolicy.parse("role", """
                {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Resource": "arn:aws:s3:::photos/open/*",
                  "Action": ["s3:GetObject", "s3:GetObjectTagging", "s3:PutObjectTagging"]}]}
                """, AccessPolicy.Kind.IDENTITY);
        var role = new Principal.AccountPrincipal(AccountName.DEFAULT, "", KeyRights.ALL,
                new Identity.Iam(List.of("arn:aws:iam::default:role/tagger"), List.of(policy), Optional.empty(),
                        Map.of()));
        var operator = new RequestContext(new Principal.AccountPrincipal(AccountName.DEFAULT, "root", KeyRights.ALL),
                "test",
                Instant.now().plus(Duration.ofMinutes(5)));
        try (TierOnDisk node = TierOnDisk.open(folder);
                var runtime = new WasmRuntime(node.store(), this, (_, _) -> role, _ -> List.of(), List.of(),
                        WasmRuntime.Capacity.ofHeap(), Clock.systemUTC())) {
            node.createBucket("photos");
            node.store().configure(operator, BUCKET, BucketAccess.POLICY, Optional
                    .of("""
                            {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:PutObjectTagging",
                              "Resource": "arn:aws:s3:::photos/*", "Condition": {"StringEquals": {"s3:RequestObjectTag/format": "pdf"}}}]}
                            """));
            for (var expected : Map.of("open/GIF8", "", "open/%PDF", ".*denied to tag_object.*", "shut/GIF8",
                    ".*denied to read_object.*").entrySet()) {
                String key = expected.getKey();
                node.put("photos", key, key.substring(5).repeat(50_000).getBytes(StandardCharsets.UTF_8));
                ObjectRef version = node.store().stat(operator, ObjectRef.current(BUCKET, new ObjectKey(key))).ref();

                Outcome outcome = runtime.invoke(TAGGER,
                        new Invocation("Batch", Instant.EPOCH, Optional.of(version), 0, Map.of(), 0, false),
                        InputStream.nullInputStream(), OutputStream.nullOutputStream());

                assertThat(outcome.reason()).matches(expected.getValue());
                assertThat(node.store().stat(operator, version).tags().pairs().containsKey("kind"))
                        .isEqualTo(outcome.reason().isEmpty());
            }
        }
    }

    @Override
    public List<Deployment> current() {
        return List.of(TAGGER);
    }

    @Override
    public byte[] module(Deployment function) {
        return assertDoesNotThrow(
                () -> Files.readAllBytes(Path.of("../core-cluster/functions/examples/wasm/tagger.wasm")));
    }
}

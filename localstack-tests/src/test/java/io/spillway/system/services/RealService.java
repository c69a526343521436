package io.spillway.system.services;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

import io.spillway.cloud.s3.S3Access;
import io.spillway.cloud.s3.S3CloudStore.S3Credentials;
import io.spillway.cluster.api.FreePorts;
import io.spillway.system.server.ScriptedServer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A real MinIO, SeaweedFS or Garage, which {@code s3_service.sh} installs and runs. */
public record RealService(ScriptedServer server, String region, String key, String secret) implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("ready (\\S+) (\\S+)\n");
    /** SeaweedFS is several servers in one process. */
    private static final int MORE_PORTS = 7;

    public static RealService start(String name) throws IOException {
        List<String> options = new ArrayList<>(List.of(name));
        for (int i = 0; i < MORE_PORTS; i++) {
            options.add(Integer.toString(FreePorts.reserve()));
        }
        ScriptedServer server = ScriptedServer.start("s3_service.sh", options,
                started -> READY.matcher(started.output()).find());
        var ready = READY.matcher(server.output()).results().findFirst().orElseThrow();
        return new RealService(server, name.equals("garage") ? "garage" : "us-east-1", ready.group(1), ready.group(2));
    }

    public S3Client client() {
        return S3Client.builder().region(Region.of(region)).endpointOverride(server.endpoint()).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret))).build();
    }

    /** Makes a bucket with versions and object lock, or one with neither. */
    public String makeBucket(boolean lockable) {
        String bucket = "contract-" + UUID.randomUUID();
        try (S3Client client = client()) {
            client.createBucket(create -> create.bucket(bucket).objectLockEnabledForBucket(lockable ? true : null));
        }
        return bucket;
    }

    S3Access access() {
        return S3Access.withKeys(() -> new S3Credentials(key, secret, Optional.empty()));
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}

package io.spillway.system.cluster;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("faults")
class PolicyConsistencyIT {
    @Test
    void everyNodeFollowsAPolicyFromTheNextRequest(@TempDir Path folder) throws Exception {
        try (Nodes nodes = Nodes.start(folder, 3);
                S3Client owner = nodes.atOneName();
                HttpClient anyone = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            owner.createBucket(request -> request.bucket("shared"));
            owner.deletePublicAccessBlock(request -> request.bucket("shared"));
            for (int round = 0; round < 60; round++) {
                boolean allowed = round % 2 == 0;
                owner.putBucketPolicy(
                        request -> request.bucket("shared").policy(
                                "{\"Statement\":{\"Effect\":\"%s\",\"Principal\":\"*\",\"Action\":\"s3:*Object\",\"Resource\":\"*\"}}"
                                        .formatted(allowed ? "Allow" : "Deny")));
                HttpRequest next = HttpRequest.newBuilder(nodes.node(round % 3).s3().resolve("/shared/k"))
                        .method(round < 30 ? "PUT" : "GET", HttpRequest.BodyPublishers.ofString("x")).build();
                assertThat(anyone.send(next, HttpResponse.BodyHandlers.discarding()).statusCode()).as("round %d", round)
                        .isEqualTo(allowed ? 200 : 403);
            }
        }
    }
}

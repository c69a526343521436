package io.spillway.system.transfer;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

import io.spillway.system.appliance.ApplianceCredentials;
import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.ApplianceProcess.Launch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

import static org.assertj.core.api.Assertions.assertThat;

/** Imports from another Spillway. */
class SpillwaySourceIT extends S3ImportContract {
    private static ApplianceProcess other;

    @BeforeAll
    static void startSource() throws Exception {
        other = ApplianceProcess.start(Launch.on(home.resolve("source")));
    }

    @AfterAll
    static void stopSource() throws IOException {
        other.close();
    }

    @Override
    URI endpoint() {
        return other.s3();
    }

    @Override
    AwsCredentials credentials() throws IOException {
        return ApplianceCredentials.of(home.resolve("source")).resolveCredentials();
    }

    @Test
    void aWrongKeyIsNamedAndCreatesNothing() throws Exception {
        Path wrong = Files.writeString(home.resolve("wrong"),
                "aws_access_key_id = NOBODY\naws_secret_access_key = hush\n");

        assertThat(operator.refusal("import", "s3://any", "never", "--endpoint", endpoint(), "--credentials", wrong))
                .contains("InvalidAccessKeyId", "--credentials").doesNotContain("hush");
        assertThat(operator.refusal("import", "s3://any", "never", "--endpoint", endpoint()))
                .contains("--credentials FILE");
        assertThat(copy.listBuckets().buckets()).noneMatch(bucket -> bucket.name().equals("never"));
    }

    @Test
    void aBucketIsNotCopiedIntoItself() throws Exception {
        copy.createBucket(request -> request.bucket("loop"));
        put(copy, "loop", "a", "text");

        assertThat(operator.refusal("import", "s3://loop", "loop/inner", "--endpoint", appliance.s3(), "--credentials",
                ApplianceCredentials.file(launch.data()))).contains("inside");
    }
}

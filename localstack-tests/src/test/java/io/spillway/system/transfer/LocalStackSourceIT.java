package io.spillway.system.transfer;

import java.net.URI;

import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/** Imports from LocalStack, which keeps times in whole seconds as AWS does. */
@Tag("faults") // SpillwaySourceIT runs the same contract
@ExtendWith(WithLocalStack.class)
class LocalStackSourceIT extends S3ImportContract {
    private final LocalStack localStack;

    LocalStackSourceIT(LocalStack localStack) {
        this.localStack = localStack;
    }

    @Override
    URI endpoint() {
        return localStack.endpoint();
    }

    @Override
    AwsCredentials credentials() {
        return AwsBasicCredentials.create("test", "a-secret-of-this-test");
    }
}

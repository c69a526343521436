package io.spillway.system.tier;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

import io.spillway.system.appliance.Poll;
import io.spillway.system.command.CommandProcess;
import io.spillway.system.localstack.Gate;
import io.spillway.system.localstack.LocalStack;
import io.spillway.system.localstack.WithLocalStack;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;

/** A target hangs, refuses its key, or is to be removed, while objects move. */
@ExtendWith(WithLocalStack.class)
class TroubledTargetIT extends TierScenario {
    private static final String OLD_KEY = "AKIAOLD";
    private static final String NEW_KEY = "AKIANEW";

    private final String bucket = "tier-" + UUID.randomUUID();
    private Gate gate;
    private S3Client admin;
    private final Map<String, byte[]> put = new TreeMap<>();

    @BeforeEach
    void makeBucket(LocalStack localStack) throws Exception {
        gate = new Gate(localStack);
        admin = S3Client.builder().region(Region.US_EAST_1).endpointOverride(localStack.endpoint()).forcePathStyle(true)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .build();
        admin.createBucket(create -> create.bucket(bucket));
    }

    @AfterEach
    void closeGate() {
        gate.close();
        admin.close();
    }

    @Override
    List<String> place() throws Exception {
        return place(OLD_KEY);
    }

    private List<String> place(String key) throws Exception {
        Path credentials = Files.writeString(folder.resolve("credentials-" + key),
                "[default]\naws_access_key_id = " + key + "\naws_secret_access_key = secret\n");
        return List.of("--type", "s3", "--bucket", bucket, "--prefix", "spillway", "--endpoint",
                gate.endpoint().toString(), "--credentials", credentials.toString());
    }

    @Override
    List<String> inTarget() {
        return admin.listObjectsV2Paginator(list -> list.bucket(bucket)).contents().stream().map(S3Object::key)
                .toList();
    }

    private void fill(int objects, int bytes) {
        for (int i = 0; i < objects; i++) {
            String key = "old/%d-%d".formatted(bytes, i);
            put.put(key, random(bytes, put.size()));
            put(key, put.get(key));
        }
    }

    private void everythingReads() {
        put.forEach((key, bytes) -> assertThat(get(key)).as(key).isEqualTo(bytes));
    }

    private void beginToMove() throws Exception {
        done(spillway("policy", "apply", policy("{ tier: cold }"), "--yes"));
        done(spillway("policy", "run", "archive", "--at", inAMonth()));
    }

    /** Puts objects into a bucket of its own, and answers how long it takes until they are in the other target alone. */
    private Duration moveNear(int round) throws Exception {
        for (int i = 0; i < 50; i++) {
            String key = "%d/%d".formatted(round, i);
            client.putObject(request -> request.bucket("near-1").key(key), RequestBody.fromBytes(random(20_000, i)));
        }
        long begun = System.nanoTime();
        done(spillway("policy", "run", "near", "--at", inAMonth(), "--wait"));
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    @Test
    @Tag("faults")
    void aTargetThatHangsSlowsNoOtherDown() throws Exception {
        client.createBucket(create -> create.bucket("near-1"));
        done(spillway("target", "add", "near", "--encryption", "off", "--type", "directory", "--path",
                folder.resolve("near")));
        addTarget();
        done(spillway("policy", "apply", Files.writeString(folder.resolve("near.yaml"), """
                apiVersion: spillway/v1
                policy: near
                applies: { account: default, containers: ["near-*"] }
                rules: [{ name: all, when: object.age > days(30), then: { tier: near } }]
                """), "--yes"));
        moveNear(0);
        Duration before = moveNear(1);

        fill(100, 100_000);
        beginToMove();
        Poll.awaitThat("objects are in the target", PATIENCE, () -> quietly(() -> packs().size()) > 0);
        gate.hang();
        fill(100, 90_000);
        done(spillway("policy", "run", "archive", "--at", inAMonth()));
        List<Duration> meanwhile = new ArrayList<>();
        for (int round = 2; round < 8; round++) {
            meanwhile.add(moveNear(round));
        }
        assertThat(meanwhile.getFirst()).as("one hang is waited for, and not its time-outs")
                .isLessThan(before.plusSeconds(15));
        assertThat(meanwhile.subList(1, meanwhile.size())).as("as fast as before, which was " + before)
                .allSatisfy(took -> assertThat(took).isLessThan(before.multipliedBy(2).plusSeconds(5)));
        assertThat(localChunks()).as("nothing was let go that is not proven").isPositive();
        gate.answer();
        everythingReads();
    }

    @Test
    @Tag("faults")
    void movesGoOnWithANewKeyWhenTheOldOneIsRefusedInTheMiddleOfAPack() throws Exception {
        // What takes longer is sent again.
        launch = launch.with("tier.max-upload-time=1m");
        killAndServe();
        addTarget();
        fill(50, 100_000);
        fill(1, 40 * MIB);
        gate.refuseFrom(OLD_KEY, request -> request.contains("partNumber=2"));
        beginToMove();
        Poll.awaitThat("the target is paused", PATIENCE.multipliedBy(2),
                () -> quietly(() -> spillway("target", "list", "--json").out().contains("paused") ? 1 : 0) == 1);

        List<Object> words = new ArrayList<>(List.of("target", "add", "cold"));
        words.addAll(place(NEW_KEY));
        done(spillway(words.toArray()));

        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        Poll.awaitThat("all local bytes are let go", PATIENCE, () -> quietly(this::localChunks) == 0);
        everythingReads();
        assertThat(spillway("status").out()).doesNotContain("paused");
        assertThat(admin.listMultipartUploads(list -> list.bucket(bucket)).uploads()).as("unfinished uploads")
                .isEmpty();
    }

    @Test
    @Tag("faults")
    void aKeyIsChangedWithoutAFailureWhileBothWork() throws Exception {
        launch = launch.with("tier.max-upload-time=1m");
        killAndServe();
        addTarget();
        fill(50, 100_000);
        fill(1, 40 * MIB);
        beginToMove();

        List<Object> words = new ArrayList<>(List.of("target", "add", "cold"));
        words.addAll(place(NEW_KEY));
        done(spillway(words.toArray()));
        everythingReads();
        done(spillway("policy", "run", "archive", "--at", inAMonth(), "--wait"));
        gate.refuse(OLD_KEY);

        Poll.awaitThat("all local bytes are let go", PATIENCE, () -> quietly(this::localChunks) == 0);
        everythingReads();
        assertThat(spillway("status").out()).doesNotContain("paused");
    }

    @Test
    @Tag("faults")
    void aTargetIsNotRemovedWhileObjectsMoveThere() throws Exception {
        addTarget();
        fill(200, 100_000);
        gate.hang();
        beginToMove();
        done(spillway("policy", "delete", "archive", "--yes"));
        CommandProcess refused = spillway("target", "remove", "cold");
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err()).contains("target cold is still needed")
                .containsPattern("\\d+ objects are on the way");

        gate.answer();
        Poll.awaitThat("the target can be removed", PATIENCE,
                () -> quietly(() -> spillway("target", "remove", "cold").code()) == 0);
        everythingReads();
    }
}

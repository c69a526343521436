package io.spillway.appliance.wiring;

import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

import io.spillway.appliance.configuration.Configuration;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.alarm.Alarm;
import io.spillway.cluster.api.alarm.AlarmBook;
import io.spillway.cluster.api.alarm.AlarmKind;
import io.spillway.cluster.api.alarm.AlarmSubject;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.state.StateKind;
import io.spillway.cluster.directory.engine.DirectoryEngine;
import io.spillway.tiering.targets.TargetRequest;
import io.spillway.tiering.targets.admin.TargetAdministration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

import static org.assertj.core.api.Assertions.assertThat;

/** Isolated, because an appliance takes over the process's logging. */
@Isolated
class AccessAlarmsTest {
    private static final String POLICY = """
            {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
             "Resource": "arn:aws:s3:::work/*", "Condition": {"StringEquals": {"id.example:team": "a"}}}}""";

    @TempDir
    Path data;

    private Appliance start() throws Exception {
        return Appliance.start(new Configuration.Builder().dataDirectory(data.toString()).s3("127.0.0.1:0")
                .adminAddress("127.0.0.1:0").set("buckets=work").build(), "test", Map.of(), Clock.systemUTC(),
                Optional.empty());
    }

    private static void storePolicy(Appliance appliance, Optional<String> policy) throws Exception {
        DirectoryEngine directory = appliance.bean(ClusterNode.class).directory();
        directory.documents().setDocument(directory.findContainer(new ContainerName("work")).orElseThrow().ref(),
                BucketAccess.POLICY, policy);
    }

    private static Optional<Alarm> check(Appliance appliance) throws Exception {
        appliance.bean(AccessAlarms.class).check();
        return appliance.bean(AlarmBook.class).find(AlarmKind.ACCESS_POLICY.of("bucket work"));
    }

    @Test
    void aStoredPolicyThatFailsClosedIsAnAlarmUntilItIsCorrected() throws Exception {
        try (Appliance earlier = start()) {
            storePolicy(earlier, Optional.of(POLICY));
        }
        try (Appliance appliance = start()) {
            assertThat(check(appliance).orElseThrow().message()).contains("statement 1", "id.example:team",
                    "aws s3api put-bucket-policy", "spillway key create --account default");
            storePolicy(appliance, Optional.empty());
            assertThat(check(appliance)).isEmpty();
        }
    }

    @Test
    void theAlarmOfABackupOutlastsARestart(@TempDir Path cold) throws Exception {
        AlarmSubject subject = AlarmKind.RESTORE_CHECK.of("cold");
        try (Appliance earlier = start()) {
            var _ = earlier.bean(TargetAdministration.class).add(new TargetRequest("cold", "directory",
                    Map.of("path", cold.toString(), "encryption", "off"), Map.of()));
            earlier.bean(AlarmBook.class).raise(subject, "may be incomplete");
            TriggerFixture.await(() -> !earlier.bean(ClusterNode.class).directory().stateStore()
                    .list(StateKind.TARGET_ALARMS.prefix()).isEmpty());
        }
        try (Appliance appliance = start()) {
            TriggerFixture.await(() -> appliance.bean(AlarmBook.class).find(subject).isPresent());
        }
    }
}

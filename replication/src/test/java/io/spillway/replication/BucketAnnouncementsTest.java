package io.spillway.replication;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.directory.Section;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;

/** The primary tells the secondary which buckets exist, and acts on the answer. */
@Tag("slow")
class BucketAnnouncementsTest extends TwoSites {
    private static final String ALARM = "site b, buckets";

    private static boolean has(SiteOnDisk site, String bucket) {
        return site.node().directory().findContainer(new ContainerName(bucket)).isPresent();
    }

    @Test
    void aBucketThatIsEmptiedAndDeletedDuringAnAnnouncementGoesAtTheSecondary() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("a"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        AtomicBoolean deleted = new AtomicBoolean();
        b.fail((call, _) -> {
            byte[] answer = call.run();
            if (has(b, "other") && deleted.compareAndSet(false, true)) {
                try {
                    a.delete(BUCKET, "k", Optional.empty());
                    a.store().deleteContainer(SiteOnDisk.context(), new ContainerName(BUCKET));
                } catch (Exception e) {
                    throw new IOException(e);
                }
            }
            return answer;
        });

        a.create("other");

        await("the secondary deletes the bucket", () -> !has(b, BUCKET));
    }

    @Test
    void aBucketThatTheSecondaryRefusesRaisesAnAlarmUntilItIsGone() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "k", text("a"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
        a.pair().replicate(List.of("other"), List.of(), List.of());
        ContainerRef copy = b.node().directory().findContainer(new ContainerName(BUCKET)).orElseThrow().ref();
        await("the secondary keeps its copy",
                () -> b.node().directory().stream().isReplicaRetained(copy, Section.SITE_FOLLOWER));
        a.delete(BUCKET, "k", Optional.empty());
        a.store().deleteContainer(SiteOnDisk.context(), new ContainerName(BUCKET));
        a.pair().replicate(List.of("*"), List.of(), List.of());

        a.create(BUCKET);

        await("the alarm", () -> {
            a.skip(Duration.ofSeconds(10));
            return a.alarms().containsKey(ALARM);
        });
        assertThat(a.alarms().get(ALARM)).contains(BUCKET, "spillway site status");

        a.store().deleteContainer(SiteOnDisk.context(), new ContainerName(BUCKET));
        await("its end", () -> !a.alarms().containsKey(ALARM));
    }
}

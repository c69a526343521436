package io.spillway.replication;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.replication.site.SiteContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Policies name buckets for the other site too. */
class ChoiceTest {
    private static final byte[] BODY = {1, 2, 3};

    @ParameterizedTest
    @CsvSource({"photos, photos, true", "photos, photos-2, false", "photos, my-photos, false", "*, photos, true",
            "pho*, photos, true", "*tos, photos, true", "p*t*s, photos, true", "*photos*, photos, true",
            "pho*hotos, photos, false", "p*x*s, photos, false", "*o*o*o*, photos, false", "raw.*, raw-1, false"})
    void aStarIsAnyText(String pattern, String name, boolean matches) {
        assertThat(SiteContext.matches(pattern, name)).isEqualTo(matches);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void noPatternTakesLong() {
        assertThat(SiteContext.matches("*a".repeat(14) + "*b", "a".repeat(63))).isFalse();
    }

    @Test
    void whatPoliciesChooseIsSentUntilTheyNoLongerDo(@TempDir Path folder) throws Exception {
        try (SiteOnDisk a = new SiteOnDisk(folder.resolve("a")); SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.create("named");
            a.create("raw-1");
            a.create("own");
            a.put("raw-1", "kept", BODY);
            a.pairWith(b, "named");
            a.choose((site, account, bucket) -> site.equals("b") && account.equals(SiteOnDisk.ACCOUNT)
                    && bucket.value().startsWith("raw-"));
            awaitEqual(a, b, "raw-1");
            a.create("raw-2");
            a.put("raw-2", "later", BODY);
            awaitEqual(a, b, "raw-2");

            a.choose((_, _, bucket) -> bucket.value().equals("raw-2"));
            for (String bucket : new String[]{"raw-1", "raw-2", "named"}) {
                a.put(bucket, "last", BODY);
            }
            a.delete("raw-1", "kept", Optional.empty());
            awaitEqual(a, b, "raw-2");
            awaitEqual(a, b, "named");

            assertThat(b.read("raw-1", "kept")).isEqualTo(BODY);
            assertThat(b.contents("raw-1")).as("its settings and one object").hasSize(3);
            assertThat(a.pair().status().orElseThrow().alone()).containsExactly("own");
            assertThat(a.pair().status().orElseThrow().kept()).containsExactly("raw-1");
            a.stop();
            a.open();
            await("b has said again what it keeps", () -> a.pair().status().orElseThrow().kept()
                    .equals(List.of("raw-1")));
        }
    }

    /** The news of which buckets there are was on its way, with the old choice, when somebody made another one. */
    @Test
    void aChoiceHoldsAlsoForWhatIsBeingSaid(@TempDir Path folder) throws Exception {
        try (SiteOnDisk a = new SiteOnDisk(folder.resolve("a")); SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.create("named");
            a.create("raw");
            a.put("raw", "kept", BODY);
            a.pairWith(b, "*");
            awaitEqual(a, b, "raw");
            CountDownLatch heard = new CountDownLatch(1);
            CountDownLatch chosen = new CountDownLatch(1);
            b.fail((call, _) -> {
                byte[] answer = call.run();
                if (b.node().directory().findContainer(new ContainerName("news")).isPresent()) {
                    heard.countDown();
                    try {
                        chosen.await();
                    } catch (InterruptedException e) {
                        throw new IOException(e);
                    }
                }
                return answer;
            });
            a.create("news");
            heard.await();
            a.pair().replicate(List.of("named"), List.of(), List.of());
            chosen.countDown();
            b.fail(SiteOnDisk.Fault.NONE);
            a.delete("raw", "kept", Optional.empty());
            a.put("named", "last", BODY);
            awaitEqual(a, b, "named");

            assertThat(b.read("raw", "kept")).isEqualTo(BODY);
            assertThat(a.pair().status().orElseThrow().buckets()).containsOnlyKeys("named");
        }
    }

    /** The other buckets go on, and the copy stays whatever is deleted here. */
    @Test
    void aBucketThatWasTakenOutComesBackByNoPatternAndNoPolicy(@TempDir Path folder) throws Exception {
        try (SiteOnDisk a = new SiteOnDisk(folder.resolve("a")); SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.create("archive");
            a.create("raw");
            a.put("archive", "kept", BODY);
            a.pairWith(b, "*");
            awaitEqual(a, b, "archive");
            awaitEqual(a, b, "raw");
            assertThat(a.pair().bucketsDroppedBy(List.of("*"))).isEmpty();
            assertThat(a.pair().bucketsDroppedBy(List.of("rwa"))).containsExactly("archive", "raw");
            assertThatThrownBy(() -> a.pair().stopReplicating(List.of("archive", "other")))
                    .hasMessage("there is no bucket other");
            assertThat(a.pair().status().orElseThrow().kept()).isEmpty();

            a.pair().stopReplicating(List.of("archive"));
            a.delete("archive", "kept", Optional.empty());
            a.choose((_, _, _) -> true);
            a.pair().replicate(List.of("*", "archive"), List.of(), List.of());
            a.put("raw", "last", BODY);
            a.create("news");
            awaitEqual(a, b, "raw");
            awaitEqual(a, b, "news");
            assertThat(b.read("archive", "kept")).isEqualTo(BODY);
            assertThat(a.pair().status().orElseThrow().kept()).containsExactly("archive");
            assertThat(a.pair().bucketsDroppedBy(List.of("archive", "raw"))).as("a policy chooses the others")
                    .isEmpty();

            a.pair().replicate(List.of("*"), List.of(), List.of("archive"));
            awaitEqual(a, b, "archive");
            assertThat(b.contents("archive")).as("its settings alone").hasSize(1);
        }
    }

    /** Policies are each site's own, and the one that takes over may have none. */
    @Test
    void whatAPolicyChoseComesBackWithTheWrites(@TempDir Path folder) throws Exception {
        try (SiteOnDisk a = new SiteOnDisk(folder.resolve("a")); SiteOnDisk b = new SiteOnDisk(folder.resolve("b"))) {
            a.create("raw");
            a.put("raw", "first", BODY);
            a.pairWith(b, "named");
            a.choose((_, _, bucket) -> bucket.value().equals("raw"));
            awaitEqual(a, b, "raw");

            b.pair().promote(false, List.of());
            b.put("raw", "there", BODY);
            b.choose((_, _, _) -> false);
            a.pair().promote(false, List.of());

            assertThat(a.read("raw", "there")).isEqualTo(BODY);
        }
    }
}

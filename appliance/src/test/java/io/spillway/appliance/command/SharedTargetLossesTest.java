package io.spillway.appliance.command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.transition.TransitionState.RemoteObject;
import io.spillway.cluster.api.verdict.Result;
import io.spillway.cluster.api.verdict.SiteClaims;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.StreamCommand;
import io.spillway.cluster.upkeep.ChunkScrubber;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What the secondary has lost, or would lose, is named and stops the commands that rely on it. */
@Tag("slow")
class SharedTargetLossesTest extends SharedTargetScenario {
    private static final List<String> UNREPLICATED = List.of("unreplicated-buckets");

    @Test
    void theCopyOfADeselectedBucketKeepsItsPacksUntilTheSitesAreUnpaired() throws Exception {
        ContainerRef bucket = primary.engine().findContainer(new ContainerName("hot-1")).orElseThrow().ref();
        var _ = leading.verify();
        RemoteObject shared = packOf(bucket, "k");
        leading.replicate(List.of("hot-2"), List.of(), List.of());
        tier(primary, "hot-1", "later", "cold");
        RemoteObject later = packOf(bucket, "later");
        primary.delete("hot-1", "k");
        primary.delete("hot-1", "later");
        ahead = Duration.ofDays(40);

        await(() -> !isKept(bucket, later));
        assertThat(isKept(bucket, shared)).isTrue();
        assertThat(secondary.read("hot-1", "k")).isEqualTo(content("k"));
        assertThatThrownBy(() -> leading.unpair(List.of())).hasMessageContainingAll("hot-1", "--accept shared-objects");
        following.unpair(List.of());
        leading.unpair(List.of("shared-objects"));
        await(() -> !isKept(bucket, shared));
    }

    @Test
    void aPrimaryThatRestartsAfterASwitchoverStillGuardsThePacksOfItsSilentPeer() throws Exception {
        var _ = following.promote(false, List.of("unreplicated-buckets"));
        restartPromotedSiteAlone();

        assertThatThrownBy(() -> following.unpair(List.of())).hasMessageContaining("--accept shared-objects");
    }

    @Test
    void aForcedPromotionIsRememberedAcrossARestart() throws Exception {
        leading.close();
        var _ = following.promote(true, List.of());
        restartPromotedSiteAlone();

        following.unpair(List.of());

        assertThat(following.site()).isEmpty();
    }

    @Test
    void aLostSiteThatHasReturnedIsGuardedAgain() throws Exception {
        leading.close();
        var _ = following.promote(true, List.of());
        leading = primary.pair(first.cluster());
        await(() -> !leading.isPrimary() && leading.recoveryPoint().isPresent());
        restartPromotedSiteAlone();

        assertThatThrownBy(() -> following.unpair(List.of())).hasMessageContaining("--accept shared-objects");
    }

    @Test
    void objectsThatAreShreddedBeforeTheyAreSentAreLateAndBlockNothing() throws Exception {
        leading.close();
        addTarget(primary, "own", "encryption", "on");
        tier(primary, "hot-2", "by-pointer", "cold");
        tier(primary, "hot-2", "by-data", "own");
        var _ = primary.routes().encryption().shred(AccountName.DEFAULT, Optional::empty);
        primary.put("hot-2", "later", content("later"));
        leading = primary.pair(first.cluster());

        Supplier<List<String>> late = () -> Optional.ofNullable(leading.status().orElseThrow().buckets().get("hot-2"))
                .stream().flatMap(bucket -> bucket.lateObjects().stream()).map(Object::toString).toList();
        await(() -> late.get().size() == 2 || leading.status().orElseThrow().problem().orElse("").contains("blocked"));
        assertThat(late.get()).hasSize(2).allMatch(object -> object.contains("shredded"));
        Instant written = Instant.now();
        await(() -> leading.status().orElseThrow().complete().isAfter(written));
        assertThat(secondary.read("hot-2", "later")).isEqualTo(content("later"));
    }

    private void restartPromotedSiteAlone() throws Exception {
        leading.close();
        following.close();
        following = secondary.pair(second.cluster());
    }

    @Test
    void aSecondaryThatIsDroppedForItsBacklogKeepsItsPacks() throws Exception {
        ContainerRef bucket = primary.engine().findContainer(new ContainerName("hot-1")).orElseThrow().ref();
        var _ = leading.verify();
        RemoteObject shared = packOf(bucket, "k");
        leading.close();
        primary.delete("hot-1", "k");

        var _ = primary.engine().propose(new StreamCommand.DropFollower(bucket, Section.SITE_FOLLOWER, Long.MAX_VALUE))
                .applied();
        ahead = Duration.ofDays(40);

        assertThat(isKept(bucket, shared)).isTrue();
    }

    @Test
    void aRestoredPrimaryKeepsItsPacksUntilItIsUnpaired() throws Exception {
        var _ = leading.verify();
        leading.close();
        primary.delete("hot-1", "k");
        backUp(primary, "cold");
        primary.close();
        var restored = start(restore("cold"));
        ahead = Duration.ofDays(40);

        var _ = restored.routes().engine().collector().run();

        assertThat(secondary.read("hot-1", "k")).isEqualTo(content("k"));
        int packs = files("cold", ".pack.object").size();
        restored.pair(first.cluster()).unpair(List.of());
        await(() -> {
            var _ = restored.routes().engine().collector().run();
            return files("cold", ".pack.object").size() < packs;
        });
    }

    @Test
    void aPackThatTheSecondaryHasFoundMissingStopsASwitchover() throws Exception {
        var _ = leading.verify();
        for (Path pack : files("cold", ".pack.object")) {
            Files.delete(pack);
        }
        assertThat(leading.drill(UNREPLICATED).assessment().holds()).isFalse();
        secondary.routes().engine().targetChecks().checkTargets();

        assertThatThrownBy(() -> following.promote(false, UNREPLICATED)).hasMessageContaining("--accept lost-objects");
    }

    private RemoteObject packOf(ContainerRef bucket, String key) throws Exception {
        var version = primary.engine().candidates().current(bucket, new ObjectKey(key)).orElseThrow().generation();
        return primary.routes().engine().readability().packs().objects().findByVersion(bucket, version.version())
                .orElseThrow().object();
    }

    /** Returns whether the collector has neither deleted a pack, nor may do so now. */
    private boolean isKept(ContainerRef bucket, RemoteObject pack) throws Exception {
        return primary.engine().garbage().dueRemoteNotes(bucket, Instant.now().plus(ahead), Optional.empty(), 100)
                .stream().noneMatch(note -> note.toString().contains(pack.toString()))
                && primary.routes().engine().readability().packs().objects().page(bucket, 0, 100).stream()
                        .anyMatch(held -> held.object().equals(pack));
    }

    @Test
    void anObjectThatTheSecondaryHasLostFailsAVerificationAndStopsASwitchover() throws Exception {
        for (int i = 0; i < 12; i++) {
            primary.put("hot-2", "small-" + i, new byte[10]);
        }
        primary.put("hot-2", "large", new byte[300_000]);
        assertThat(leading.assess(leading.verify()).accepting(UNREPLICATED).holds()).isTrue();
        assertThat(leading.drill(UNREPLICATED).assessment().result(SiteClaims.OBJECTS_READ))
                .isInstanceOfSatisfying(Result.Passed.class, sample -> assertThat(sample.checked()).isEqualTo(14L))
                .extracting("total").isEqualTo(14L);

        for (Path chunk : files("b/data/volume", "")) {
            if (Files.size(chunk) >= 300_000) {
                Files.delete(chunk);
            }
        }
        assertThatThrownBy(() -> secondary.read("hot-2", "large")).isInstanceOf(Exception.class);
        secondary.cluster().verification().verifySuspects();
        await(() -> !ChunkScrubber.damage(secondary.engine()).isEmpty());

        assertThat(leading.assess(leading.verify()).result(SiteClaims.NONE_LOST)).asString()
                .contains("bucket hot-2 at site b, large");
        assertThatThrownBy(() -> following.promote(false, UNREPLICATED)).hasMessageContainingAll("large",
                "--accept lost-objects");
        primary.close();
        assertThat(following.promote(true, UNREPLICATED).unmet()).containsExactly(SiteClaims.NO_LOST_OBJECTS);
    }
}

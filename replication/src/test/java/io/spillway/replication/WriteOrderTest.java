package io.spillway.replication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.format.FormatLevel;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectReader.ListRequest;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.Tags;
import io.spillway.cluster.directory.ObjectCommand;
import io.spillway.cluster.directory.Outcome;
import io.spillway.cluster.directory.Rewrites;
import io.spillway.cluster.directory.Section;
import io.spillway.cluster.directory.WriteId;
import io.spillway.cluster.directory.engine.adapter.DirectoryStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.spillway.replication.SiteOnDisk.await;
import static io.spillway.replication.SiteOnDisk.awaitEqual;
import static io.spillway.replication.SiteOnDisk.context;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Whenever the primary is lost, the secondary has a state that the bucket once had there. */
class WriteOrderTest extends TwoSites {
    private static final ContainerName NAME = new ContainerName(BUCKET);
    /** Such objects travel inside their sections, and a hundred of them do not fit in one. */
    private static final int INLINE = 8_000;

    private void replicate() throws Exception {
        a.create(BUCKET);
        a.put(BUCKET, "head", text("0"));
        a.pairWith(b, "*");
        awaitEqual(a, b, BUCKET);
    }

    private static List<String> state(SiteOnDisk site) throws ObjectStoreException {
        return site.store().list(context(), NAME, new ListRequest("", "", "", 1000)).objects().stream()
                .map(object -> object.ref().key() + " " + object.version()).toList();
    }

    private interface Probe<T> {
        T read() throws Exception;
    }

    /** Reconnects the sites, and collects what the secondary shows after each call. */
    private <T> Set<T> observeCatchUp(Probe<T> probe) throws Exception {
        Set<T> seen = ConcurrentHashMap.newKeySet();
        b.fail((call, _) -> {
            byte[] answer = call.run();
            try {
                seen.add(probe.read());
            } catch (Exception e) {
                throw new IOException(e);
            }
            return answer;
        });
        awaitEqual(a, b, BUCKET);
        return seen;
    }

    private void putBacklog() throws Exception {
        a.putAll(BUCKET, 200, i -> "data/" + i, i -> bytes(i % 10 == 0 ? 50_000 : INLINE, i));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void aBacklogOfOverwritesDeletesAndRenamesShowsOnlyStatesThatExisted(int seed) throws Exception {
        replicate();
        b.cutOff();
        Set<List<String>> existed = new HashSet<>(Set.of(state(a)));
        Random random = new Random(seed);
        for (int i = 0; i < 400; i++) {
            String recent = "k" + Math.max(0, i - 1 - random.nextInt(seed == 1 ? 5 : 200));
            switch (random.nextInt(8)) {
                case 0 -> a.put(BUCKET, recent, bytes(50_000, i));
                case 1 -> a.delete(BUCKET, recent, Optional.empty());
                case 2 -> {
                    if (holds(a, recent)) {
                        a.rename(BUCKET, recent, "k" + i);
                    }
                }
                default -> a.put(BUCKET, "k" + i, bytes(INLINE, i));
            }
            existed.add(state(a));
        }

        assertThat(observeCatchUp(() -> state(b))).allMatch(existed::contains);
        assertThat(late(b)).isEmpty();
    }

    @Test
    void aLaterTagDoesNotArriveWithItsObject() throws Exception {
        replicate();
        b.cutOff();
        ObjectRef head = a.put(BUCKET, "head", text("1")).ref();
        putBacklog();
        a.store().setTags(context(), head, new Tags(Map.of("complete", "yes")));

        ObjectRef current = ObjectRef.current(NAME, head.key());
        assertThat(observeCatchUp(
                () -> b.store().stat(context(), current).tags().equals(Tags.NONE) || state(b).size() == 201))
                .containsOnly(true);
    }

    @Test
    void anObjectThatIsOverwrittenDuringEveryTransferStillArrives() throws Exception {
        replicate();
        AtomicInteger round = new AtomicInteger();
        b.fail((call, _) -> {
            try {
                a.put(BUCKET, "hot", bytes(50_000, round.incrementAndGet()));
            } catch (Exception e) {
                throw new IOException(e);
            }
            return call.run();
        });
        await("the first write", () -> holds(a, "hot"));
        a.put(BUCKET, "later", text("1"));

        await("the later write", () -> holds(b, "later"));
        assertThat(holds(b, "hot")).isTrue();
        assertThat(late(b)).isEmpty();
    }

    @Test
    void theReplicaAdvancesAlthoughAKeyKeepsChangingBehindABacklog() throws Exception {
        replicate();
        b.cutOff();
        int batch = b.node().directory().stream().sectionBytes() / INLINE;
        int maxRounds = 20;
        AtomicInteger rounds = new AtomicInteger();
        Callable<?> write = () -> {
            int round = rounds.incrementAndGet();
            a.put(BUCKET, "head", bytes(50_000 + round, round));
            a.putAll(BUCKET, batch, i -> round + "/" + i, i -> bytes(INLINE, i));
            // A lock file lives until the next round, like those of restic.
            a.put(BUCKET, "lock/" + round, text("1"));
            a.delete(BUCKET, "lock/" + (round - 1), Optional.empty());
            return null;
        };
        write.call();
        write.call();
        ContainerRef bucket = b.node().directory().findContainer(NAME).orElseThrow().ref();
        Callable<Section.Standing> there = () -> b.node().directory().stream().replicationState(bucket);
        long start = there.call().position();
        List<List<String>> existed = new CopyOnWriteArrayList<>();
        var shown = new CompletableFuture<List<String>>();
        var received = new AtomicLong(start);
        // Clients write more than one section holds while each section is sent, so the backlog never ends.
        b.fail((call, _) -> {
            byte[] answer = call.run();
            try {
                Section.Standing now = there.call();
                if (received.getAndAccumulate(now.received(), Math::max) < now.received() && !shown.isDone()) {
                    if (now.position() > start || rounds.get() == maxRounds) {
                        shown.complete(state(b));
                    } else {
                        write.call();
                        existed.add(state(a));
                    }
                }
            } catch (Exception e) {
                throw new IOException(e);
            }
            return answer;
        });

        await("the replica's next state", shown::isDone);
        assertThat(rounds.get()).as("the rounds until the replica advanced").isLessThan(maxRounds);
        assertThat(shown.get()).isIn(existed).as("a state behind the backlog").isNotEqualTo(state(a));
        awaitEqual(a, b, BUCKET);
    }

    /** Writes a backlog between two versions of the head, and lets only its first sections through. */
    private void interruptBacklog() throws Exception {
        replicate();
        b.cutOff();
        a.put(BUCKET, "head", text("1"));
        putBacklog();
        a.put(BUCKET, "head", text("2"));
        ContainerRef bucket = b.node().directory().findContainer(NAME).orElseThrow().ref();
        Callable<Long> received = () -> b.node().directory().stream().replicationState(bucket).received();
        long before = received.call();
        b.fail((call, _) -> {
            try {
                if (received.call() == before) {
                    return call.run();
                }
            } catch (Exception e) {
                throw new IOException(e);
            }
            throw new IOException("cut off");
        });
        await("the first section", () -> received.call() > before);
        b.cutOff();
    }

    @Test
    void aPromotionDiscardsTheSectionsThatCouldNotBeShownYet() throws Exception {
        interruptBacklog();

        assertThat(b.pair().promote(true, List.of()).holds()).isTrue();

        assertThat(state(b)).hasSize(1);
        assertThat(b.read(BUCKET, "head")).isEqualTo(text("0"));
        b.put(BUCKET, "after", text("1"));
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(b, a, BUCKET);
    }

    @Test
    void deferredSectionsAndTheirDataOutlastARestart() throws Exception {
        interruptBacklog();
        ContainerRef bucket = b.node().directory().findContainer(NAME).orElseThrow().ref();
        Path backup = folder.resolve("backup.db");
        long _ = b.node().directory().backups().copyTo(bucket, backup);
        assertThat(new String(Files.readAllBytes(backup), StandardCharsets.ISO_8859_1))
                .as("a backup without inline objects").doesNotContain("data/");
        for (var object : a.store().list(context(), NAME, new ListRequest("data/", "", "", 1000)).objects()) {
            assertThat(
                    b.node().directory().propose(new ObjectCommand.AbandonWrite(bucket, WriteId.of(object.version()))))
                    .as("the orphan sweep").isInstanceOf(Outcome.Refused.class);
        }
        b.stop();
        b.open();

        assertThat(observeCatchUp(() -> state(b).size())).isSubsetOf(1, 201);
        assertThat(late(b)).isEmpty();
    }

    @Test
    void aSecondaryOfLevel26KnowsThatItLacksAnOverwrittenObject() throws Exception {
        useLevelAtB(FormatLevel.OLDEST_RUNNING);
        interruptBacklog();

        assertThat(b.read(BUCKET, "head")).isEqualTo(text("0"));
        assertThat(late(b)).containsExactly("head");
        b.fail(SiteOnDisk.Fault.NONE);
        awaitEqual(a, b, BUCKET);
        await("nothing is late", () -> late(b).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"repair", "overwrite", "delete", "unordered"})
    @Tag("slow")
    void anUnreadableObjectBlocksOnlyItsBucketUntilItsRemedy(String remedy) throws Exception {
        replicate();
        b.cutOff();
        a.put(BUCKET, "earlier", text("1"));
        a.put(BUCKET, "bad", bytes(100_000, 1));
        Path chunk = chunkOf(a);
        byte[] sound = Files.readAllBytes(chunk);
        Files.write(chunk, new byte[sound.length]);
        a.put(BUCKET, "later", text("1"));
        a.create("other");
        a.put("other", "k", bytes(50_000, 2));
        b.fail(SiteOnDisk.Fault.NONE);

        await("both sites name it", () -> Stream.of(a, b)
                .allMatch(site -> site.pair().status().orElseThrow().problem().orElse("").contains("blocked by bad")));
        a.skip(Duration.ofSeconds(10));
        await("the alarm", () -> a.alarms().containsKey("site b, blocked buckets"));
        assertThat(a.alarms().get("site b, blocked buckets")).contains("photos", "bad", "--unordered photos");
        awaitEqual(a, b, "other");
        assertThat(holds(b, "earlier")).isTrue();
        assertThat(holds(b, "later")).isFalse();
        switch (remedy) {
            case "repair" -> {
                assertThatThrownBy(() -> b.pair().promote(false, List.of()))
                        .hasMessageContainingAll("the roles were not changed", "blocked by bad");
                Files.write(chunk, sound);
            }
            case "overwrite" -> a.put(BUCKET, "bad", bytes(100_000, 3));
            case "delete" -> a.delete(BUCKET, "bad", Optional.empty());
            default -> a.pair().changeOrder(List.of(), List.of(BUCKET));
        }

        await("the later write", () -> holds(b, "later"));
        await("the end of the alarm", () -> !a.alarms().containsKey("site b, blocked buckets"));
        assertThat(late(b)).hasSize(remedy.equals("unordered") ? 1 : 0);
    }

    @Test
    void theOrderOutlastsASelectionAndASwitchover() throws Exception {
        replicate();
        a.pair().changeOrder(List.of(), List.of(BUCKET));
        a.pair().replicate(List.of("pho*"), List.of(), List.of());
        b.pair().promote(false, List.of());

        assertThat(b.pair().rules().unordered()).containsExactly(BUCKET);
        assertThatThrownBy(() -> b.pair().changeOrder(List.of("*"), List.of("typo")))
                .hasMessageContaining("no bucket typo");
        assertThatThrownBy(() -> b.pair().changeOrder(List.of("typo"), List.of()))
                .hasMessageContaining("no bucket typo");
        b.pair().changeOrder(List.of("pho*"), List.of());
        await("both sites order it", () -> a.pair().rules().unordered().isEmpty());
    }

    @Test
    void anEarlierSearchOfTheBacklogMissesNoWriteSince() throws Exception {
        replicate();
        b.cutOff();
        ContainerRef bucket = b.node().directory().findContainer(NAME).orElseThrow().ref();
        DirectoryStream stream = a.node().directory().stream();
        Section.Standing there = b.node().directory().stream().replicationState(bucket);
        for (String key : List.of("before", "since", "once")) {
            a.put(BUCKET, key, text("1"));
        }
        a.putAll(BUCKET, Section.MAX_CHANGES, i -> "data/" + i, _ -> text("1"));
        a.put(BUCKET, "before", text("2"));
        Rewrites earlier = stream.findRewrites(bucket, there.position(), Long.MAX_VALUE);
        a.delete(BUCKET, "since", Optional.empty());

        Section section = stream.nextSection(bucket, new Section.Ask(Section.SITE_FOLLOWER, there, List.of(), Map.of(),
                Map.of(), 100_000, 0, Optional.empty(), Optional.of(Section.Order.DEFER),
                Optional.of(earlier.slice(there.position(), there.position() + Section.MAX_CHANGES)), Optional.empty()))
                .orElseThrow();

        assertThat(earlier.lastWrites()).containsExactly(Map.entry(there.position() + 1, earlier.asOf()));
        assertThat(section.showAt()).contains(earlier.asOf() + 1);
        assertThat(section.items()).extracting(item -> item.key().value()).contains("once").doesNotContain("before",
                "since");
    }

}

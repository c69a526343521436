package io.spillway.system.tier;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.spillway.system.appliance.ApplianceProcess;
import io.spillway.system.appliance.EmbeddedAppliance;
import io.spillway.system.appliance.Poll;
import io.spillway.system.appliance.RunningAppliance;
import io.spillway.system.command.CommandProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

/**
 * What a tier promises to readers and operators, whatever kind its target is. Two tests at a time, since much of each is
 * waiting; every one has an appliance and a place of its own.
 */
@Execution(ExecutionMode.CONCURRENT)
abstract class TierContract extends TierScenario {
    /** Of a size that is a chunk file. */
    private static final String STAYS = "stays\n".repeat(5000);
    /** A bucket of another account. */
    private static final String PAPERS = "raw-papers";
    /** Objects that share a pack. */
    private static final int SMALL = 20;

    /** Every version that stands in the target: the bytes, by the key and whatever is told beside them. */
    abstract Map<String, byte[]> standing() throws Exception;

    /** Does what somebody does who deletes an object without naming its version. */
    abstract void hide(String key) throws Exception;

    /** Whether all tests run, or only what depends most on the kind of target: one kind is tried whole, and in the profile "faults" each. */
    boolean isTriedWhole() {
        return Boolean.getBoolean("spillway.faults");
    }

    private static String small(int number) {
        return "small/%02d".formatted(number);
    }

    private void suffix(String key, byte[] body, int length) {
        assertThat(client.getObjectAsBytes(request -> request.bucket(BUCKET).key(key).range("bytes=-" + length))
                .asByteArray()).as("the last %d of %s", length, key)
                .isEqualTo(Arrays.copyOfRange(body, body.length - length, body.length));
    }

    @Test
    @Tag("journey")
    void readersNoticeNothing() throws Exception {
        byte[] film = random(3 * MIB + 12_345, 1);
        byte[] parts = random(11 * MIB, 2);
        // Part of it becomes smaller in the target.
        Arrays.fill(parts, 4 * MIB, 8 * MIB, (byte) 'a');
        client.putObject(request -> request.bucket(BUCKET).key("film.mov").contentType("video/quicktime")
                .metadata(Map.of("scene", "7")).checksumAlgorithm(ChecksumAlgorithm.SHA256),
                RequestBody.fromBytes(film));
        multipart("parts.bin", parts, 5 * MIB);
        put("empty", new byte[0]);
        put("notes.md", STAYS.getBytes(StandardCharsets.UTF_8));
        List<String> keys = List.of("empty", "film.mov", "notes.md", "parts.bin");
        List<HeadObjectResponse> before = keys.stream().map(this::head).toList();
        addTarget();

        String run = tierAll();

        assertThat(run).contains("\"states\":{\"released\":2}", "\"settled\":true");
        for (int i = 0; i < keys.size(); i++) {
            HeadObjectResponse now = head(keys.get(i));
            assertThat(now.toBuilder().storageClass((String) null).build().toString())
                    .isEqualTo(before.get(i).toString());
        }
        assertThat(head("film.mov").storageClassAsString()).isEqualTo("cold");
        assertThat(head("notes.md").storageClass()).isNull();
        assertThat(client.listObjectsV2(list -> list.bucket(BUCKET)).contents())
                .extracting(S3Object::key, S3Object::storageClassAsString)
                .containsExactly(tuple("empty", "STANDARD"),
                        tuple("film.mov", "cold"),
                        tuple("notes.md", "STANDARD"),
                        tuple("parts.bin", "cold"));
        assertThat(spillway("target", "list").out().replaceAll("\\s+", " "))
                .contains("compression on, which made 10.0 MiB of 14.0 MiB");
        Poll.awaitThat("removal of the local chunks", PATIENCE, () -> quietly(this::localChunks) == 1);
        assertThat(get("film.mov")).isEqualTo(film);
        assertThat(get("parts.bin")).isEqualTo(parts);
        range("film.mov", film, MIB - 7, MIB + 7);
        range("film.mov", film, 0, 0);
        suffix("film.mov", film, 12_346);
        suffix("parts.bin", parts, 3 * MIB + 1);
        range("film.mov", film, film.length - 5, film.length - 1);
        range("parts.bin", parts, 5 * MIB - 100, 6 * MIB);
        assertThat(spillway("object", "explain", BUCKET + "/film.mov").out().replaceAll("\\s+", " ")).contains(
                "target cold",
                "tier to cold: released, by rule \"cold\" of policy archive, version 1", "last verified");

        killAndServe();
        assertThat(get("film.mov")).isEqualTo(film);
        assertThat(get("notes.md")).asString(StandardCharsets.UTF_8).isEqualTo(STAYS);
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Embedded
    void aRecallBringsTheBytesBackAndLeavesNoGarbage() throws Exception {
        byte[] one = random(2 * MIB, 3);
        put("2026/one", one);
        put("2027/two", random(100, 4));
        addTarget();
        tierAll();

        done(spillway("object", "recall", BUCKET, "--prefix", "2026/", "--wait"));

        assertThat(head("2026/one").storageClass()).isNull();
        assertThat(head("2027/two").storageClassAsString()).isEqualTo("cold");
        assertThat(get("2026/one")).isEqualTo(one);
        assertThat(localChunks()).isGreaterThanOrEqualTo(2);
        Poll.awaitThat("collection of the recalled object's pack", PATIENCE, () -> quietly(() -> packs().size()) == 1);
        assertThat(spillway("object", "recall", BUCKET + "/absent").err()).contains("absent");
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults") // RemoteGarbageTest covers it
    void whatIsOverwrittenOrDeletedLeavesTheTarget() throws Exception {
        put("overwritten", random(1000, 5));
        put("deleted", random(1000, 6));
        addTarget();
        tierAll();
        byte[] newer = random(500, 7);

        put("overwritten", newer);
        client.deleteObject(request -> request.bucket(BUCKET).key("deleted"));

        assertThat(get("overwritten")).isEqualTo(newer);
        assertThat(head("overwritten").storageClass()).isNull();
        assertThatExceptionOfType(NoSuchKeyException.class).isThrownBy(() -> get("deleted"));
        Poll.awaitThat("collection of both packs", PATIENCE, () -> quietly(() -> packs().size()) == 0);
        assertThat(get("overwritten")).isEqualTo(newer);
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Embedded
    void aCopyOfATieredObjectIsAnObjectOfItsOwn() throws Exception {
        byte[] body = random(2 * MIB, 8);
        put("source", body);
        addTarget();
        tierAll();

        client.copyObject(copy -> copy.sourceBucket(BUCKET).sourceKey("source").destinationBucket(BUCKET)
                .destinationKey("copy"));
        client.deleteObject(request -> request.bucket(BUCKET).key("source"));

        assertThat(head("copy").storageClass()).isNull();
        Poll.awaitThat("collection of the source's pack", PATIENCE, () -> quietly(() -> packs().size()) == 0);
        assertThat(get("copy")).isEqualTo(body);
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults") // PlanAndRunTest and FileAgeIT cover it
    void aPlanTellsAndMovesNothing() throws Exception {
        put("film.mov", random(1000, 9));
        addTarget();

        CommandProcess now = spillway("policy", "plan", policy("{ tier: cold }"));
        CommandProcess ahead = spillway("policy", "plan", policy("{ tier: cold }"), "--at", inAMonth());

        assertThat(now.out()).containsPattern("cold +0 +0 +1 \\(1000 B\\) +tier to cold");
        assertThat(ahead.out()).containsPattern("cold +0 +1 \\(1000 B\\) +0 +tier to cold");
        assertThat(spillway("policy", "list").out()).contains("no policy is in force");
        assertThat(packs()).isEmpty();
        assertThat(head("film.mov").storageClass()).isNull();
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults")
    void aSecondApplianceOnThePlaceIsRefused() throws Exception {
        addTarget();
        ApplianceProcess.Launch other = ApplianceProcess.Launch.on(folder.resolve("other"));
        try (ApplianceProcess _ = ApplianceProcess.start(other)) {
            List<Object> words = new ArrayList<>(List.of("target", "add", "cold"));
            words.addAll(place());
            words.addAll(List.of("--data", other.data()));

            CommandProcess refused = CommandProcess.run(words.toArray());

            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.err()).contains("it belongs to cluster");
        }
    }

    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults") // ClientCommandTest covers it
    void aProbeTellsWhatTheTargetCanDoAndLeavesNothing() throws Exception {
        addTarget();
        // The first ownership check starts the timeline.
        done(spillway("target", "audit", "cold"));
        List<String> before = inTarget();

        CommandProcess probe = spillway("target", "probe", "cold");

        done(probe);
        assertThat(probe.out()).contains("put an object", "read a range", "remove exactly");
        assertThat(inTarget()).isEqualTo(before);
    }

    /** Nothing is left of the node but its target; later the lost node comes back. */
    @Test
    @EnabledIf("isTriedWhole")
    void aLostNodeIsRestoredAndStaysShutOut() throws Exception {
        byte[] film = random(3 * MIB + 12_345, 10);
        client.putObject(request -> request.bucket(BUCKET).key("film.mov").contentType("video/quicktime")
                .metadata(Map.of("scene", "7")).checksumAlgorithm(ChecksumAlgorithm.SHA256),
                RequestBody.fromBytes(film));
        byte[] parts = random(11 * MIB, 11);
        Arrays.fill(parts, 4 * MIB, 8 * MIB, (byte) 'a');
        multipart("parts.bin", parts, 5 * MIB);
        String[] kept = Stream.concat(Stream.of("film.mov", "notes.md", "parts.bin"),
                IntStream.range(0, SMALL).mapToObj(TierContract::small)).toArray(String[]::new);
        for (int i = 0; i < SMALL; i++) {
            put(small(i), random(1 + i * 1500, 100 + i));
        }
        addTarget("--pack-objects", "1000", "--budget", "100GiB/month");
        tierAll();
        assertThat(packs()).as("the small ones share one").hasSize(3);
        put("notes.md", random(30_000, 12));
        put("tiny.md", random(1000, 14));
        done(spillway("backup", "create", "--to", "cold"));
        List<String> before = heads(kept);
        client.close();
        process().kill();
        appliance.close();
        Path lost = Files.move(data, folder.resolve("lost"));

        CommandProcess restore = restore();

        assertThat(restore.code()).as(restore.err() + restore.out()).isEqualTo(4);
        assertThat(restore.out()).contains(BUCKET, "the bytes of 2 objects", "access key");
        assertThat(Files.readString(data.resolve("lost-objects.jsonl"))).contains("notes.md", "tiny.md")
                .doesNotContain("film.mov", "small/");
        assertThat(restore().err()).as("a node is never replaced").contains("there is a node in");
        serveEmbedded();
        assertThat(heads(kept)).isEqualTo(before);
        assertThat(spillway("target", "list").out().replaceAll("\\s+", " ")).as("its settings are back")
                .containsPattern("1,?000 objects").containsPattern("100(\\.0)? ?GiB");
        for (int i = 0; i < SMALL; i++) {
            assertThat(get(small(i))).as(small(i)).isEqualTo(random(1 + i * 1500, 100 + i));
        }
        assertThat(get("film.mov")).isEqualTo(film);
        assertThat(get("parts.bin")).isEqualTo(parts);
        range("parts.bin", parts, 5 * MIB - 100, 6 * MIB);
        assertThatExceptionOfType(S3Exception.class).isThrownBy(() -> get("notes.md")).satisfies(failure -> {
            assertThat(failure.statusCode()).isEqualTo(503);
            assertThat(failure.awsErrorDetails().errorMessage()).contains("volume", "lost");
        });
        assertThatExceptionOfType(S3Exception.class).isThrownBy(() -> get("tiny.md")).satisfies(failure -> {
            assertThat(failure.statusCode()).isEqualTo(503);
            assertThat(failure.awsErrorDetails().errorMessage()).contains("restored from backups without it");
        });
        put("notes.md", random(500, 13));
        assertThat(get("notes.md")).isEqualTo(random(500, 13));
        done(spillway("backup", "create", "--to", "cold"));

        ApplianceProcess.Launch former = ApplianceProcess.Launch.on(lost);
        try (RunningAppliance _ = EmbeddedAppliance.start(former)) {
            CommandProcess refused = CommandProcess.within("backup", "create", "--to", "cold", "--data", lost);
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.err()).contains("it belongs to cluster");
        }
    }

    /** Only with the lost node's own key do its access keys stay; another one is refused before the target is taken over. */
    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults")
    void aMasterKeyKeepsTheAccessKeysAndAWrongOneIsRefused() throws Exception {
        byte[] film = random(MIB, 20);
        put("film.mov", film);
        addTarget();
        tierAll();
        done(spillway("backup", "create", "--to", "cold"));
        Path credentials = Files.copy(data.resolve("credentials"), folder.resolve("credentials"));
        client.close();
        process().kill();
        appliance.close();
        Path lost = Files.move(data, folder.resolve("lost"));
        Path tooShort = Files.write(folder.resolve("short.key"), new byte[7]);
        Path foreign = Files.write(folder.resolve("foreign.key"), random(32, 21));

        CommandProcess withTooShort = restore("--master-key", tooShort);
        CommandProcess withForeign = restore("--master-key", foreign);

        assertThat(withTooShort.code()).isEqualTo(1);
        assertThat(withTooShort.err()).contains(tooShort + " has 7 bytes", "master.key");
        assertThat(withForeign.code()).isEqualTo(1);
        assertThat(withForeign.err()).contains("than " + foreign, "name the right one with --master-key");

        CommandProcess restored = restore("--master-key", lost.resolve("master.key"), "--json");

        assertThat(restored.code()).as(restored.err() + restored.out()).isZero();
        assertThat(restored.out()).as("taken over once").contains("\"ownerEpoch\":2", "\"complete\":true");
        appliance = ApplianceProcess.start(launch);
        Files.copy(credentials, data.resolve("credentials"), StandardCopyOption.REPLACE_EXISTING);
        client = client(appliance.s3());
        assertThat(get("film.mov")).isEqualTo(film);
    }

    /** Contents, names, and who its users are; and every key that opens something. */
    @Test
    @EnabledIf("isTriedWhole")
    @Embedded
    void theTargetLearnsNothingOfItsUsers() throws Exception {
        addTarget();
        S3Client lawyers = account("duval-and-sons");
        List<String> secrets = new ArrayList<>(List.of("duval-and-sons", PAPERS, "merger-of", "monday.pdf",
                "the offer is 12 million", "clerk-dupont", "case-4711", BUCKET));
        for (int i = 0; i < 3; i++) {
            // Alone, and together in a pack. Random bytes beside it, so that compression hides nothing.
            byte[] text = "the offer is 12 million".getBytes(StandardCharsets.US_ASCII);
            byte[] body = random(i == 0 ? 3 * MIB : 20_000, 50 + i);
            System.arraycopy(text, 0, body, 10_000, text.length);
            String key = "merger-of/%d-monday.pdf".formatted(i);
            lawyers.putObject(request -> request.bucket(PAPERS).key(key).metadata(Map.of("by", "clerk-dupont"))
                    .tagging("case=case-4711"), RequestBody.fromBytes(body));
        }
        put("film.mov", random(1000, 53));
        tierAll();
        tierAll("duval-and-sons");
        done(spillway("backup", "create", "--to", "cold"));
        for (String file : List.of(data.resolve("credentials").toString(), folder.resolve("lawyers").toString(),
                folder.resolve("cloud-credentials").toString())) {
            if (Files.exists(Path.of(file))) {
                Files.readAllLines(Path.of(file)).stream().filter(line -> line.contains(" = "))
                        .map(line -> line.replaceFirst(".* = ", "")).filter(value -> value.length() > 8)
                        .forEach(secrets::add);
            }
        }
        String recovery = Files.readString(folder.resolve(RECOVERY_KEY)).strip();
        secrets.addAll(List.of(recovery, recovery.replace("-", "")));
        Map<String, byte[]> keys = Map.of("the master key", Files.readAllBytes(data.resolve("master.key")),
                "the recovery key", HexFormat.of().parseHex(new BigInteger(recovery.replace("-", "").chars()
                        .map(letter -> "abcdefghijklmnopqrstuvwxyz234567".indexOf(letter))
                        .mapToObj(value -> Integer.toString(value, 32)).collect(Collectors.joining()), 32)
                        .toString(16).transform(hex -> "0".repeat(70 - hex.length()) + hex).substring(0, 64)));
        lawyers.close();
        appliance.close();

        Map<String, byte[]> all = standing();

        assertThat(all.keySet()).filteredOn(name -> name.contains(".pack")).hasSize(3);
        assertThat(all.keySet()).anyMatch(name -> name.contains("/backups/"))
                .anyMatch(name -> name.contains("/keys/"));
        all.forEach((name, bytes) -> {
            String text = (name + "\n" + new String(bytes, StandardCharsets.ISO_8859_1)).toLowerCase(Locale.ROOT);
            secrets.forEach(secret -> noneOf(text, name, secret, secret.getBytes(StandardCharsets.UTF_8)));
            keys.forEach((what, key) -> noneOf(text, name, what, key));
        });
    }

    /** An account with a key and the bucket {@link #PAPERS}. */
    private S3Client account(String name) throws Exception {
        CommandProcess key = spillway("key", "create", "--account", name);
        done(key);
        S3Client made = clientOf(Files.writeString(folder.resolve("lawyers"), key.out()));
        made.createBucket(create -> create.bucket(PAPERS));
        return made;
    }

    /** Neither as it is nor as hex or Base64, whatever the case. */
    private static void noneOf(String text, String name, String what, byte[] secret) {
        List<String> forms = new ArrayList<>(List.of(new String(secret, StandardCharsets.ISO_8859_1),
                HexFormat.of().formatHex(secret)));
        for (int shift = 0; shift < 3 && secret.length > 8; shift++) {
            byte[] moved = new byte[shift + secret.length];
            System.arraycopy(secret, 0, moved, shift, secret.length);
            String encoded = Base64.getEncoder().withoutPadding().encodeToString(moved);
            // The first and the last letters depend on what stands beside it.
            forms.add(encoded.substring(shift == 0 ? 0 : 4, encoded.length() - 2));
        }
        assertThat(forms).as("%s in %s", what, name).noneMatch(form -> text.contains(form.toLowerCase(Locale.ROOT)));
    }

    /** Every stored version of the key goes, and no backup has one. */
    @Test
    @EnabledIf("isTriedWhole")
    @Tag("faults") // EncryptedTargetTest and AccountKeysTest cover most of it
    void nobodyReadsTheTieredObjectsOfAShreddedAccount() throws Exception {
        addTarget();
        S3Client lawyers = account("duval-and-sons");
        for (int i = 0; i < 3; i++) {
            int number = i;
            lawyers.putObject(request -> request.bucket(PAPERS).key("paper-" + number),
                    RequestBody.fromBytes(random(10_000, 60 + number)));
        }
        put("film.mov", random(1000, 63));
        tierAll("duval-and-sons");
        String id = packs().getFirst().replaceFirst(".*/([0-9a-f]{32})/.*", "$1");
        tierAll();
        List<String> copies = inTarget().stream().filter(key -> key.contains("/keys/" + id)).toList();
        assertThat(copies).hasSize(1);
        // A version that is only hidden, and one for another recovery key.
        hide(copies.getFirst());
        CommandProcess renewed = spillway("key", "recovery", "rotate", "--yes", "--json");
        done(renewed);
        keepRecoveryKey(renewed);
        assertThat(inTarget()).filteredOn(key -> key.contains("/keys/" + id)).isNotEmpty();
        done(spillway("backup", "create", "--to", "cold"));

        assertThat(answering("account shred duval-and-sons", "y", "duval").out()).contains("cannot be undone",
                "nothing was done");
        assertThat(answering("account shred duval-and-sons", "n", "duval-and-sons").out()).contains(
                "nothing was done");
        assertThat(lawyers.getObjectAsBytes(request -> request.bucket(PAPERS).key("paper-1")).asByteArray())
                .isEqualTo(random(10_000, 61));
        CommandProcess shredded = answering("account shred duval-and-sons", "y", "duval-and-sons");

        assertThat(shredded.out()).contains("is destroyed", "verdict: what the key encrypted is unreadable everywhere");
        assertThatExceptionOfType(S3Exception.class)
                .isThrownBy(() -> lawyers.getObjectAsBytes(request -> request.bucket(PAPERS).key("paper-1")))
                .withMessageContaining("destroyed").satisfies(e -> assertThat(e.statusCode()).isEqualTo(403));
        lawyers.close();
        // Nobody can read the bucket's former backups either, and a bucket without one answers 503.
        done(spillway("backup", "create", "--to", "cold"));
        client.close();
        process().kill();
        appliance.close();
        // What somebody has hidden leaves a marker, which holds nothing.
        assertThat(standing()).anySatisfy((name, _) -> assertThat(name).contains("/keys/"))
                .allSatisfy((name, bytes) -> assertThat(name.contains("/keys/" + id) && bytes.length > 0).as(name)
                        .isFalse());
        Path lost = Files.move(data, folder.resolve("lost"));
        CommandProcess restored = restore("--master-key", lost.resolve("master.key"));
        assertThat(restored.code()).as(restored.err() + restored.out()).isIn(0, 4);
        appliance = ApplianceProcess.start(launch);
        Files.copy(lost.resolve("credentials"), data.resolve("credentials"), StandardCopyOption.REPLACE_EXISTING);
        client = client(appliance.s3());
        assertThat(get("film.mov")).isEqualTo(random(1000, 63));
        try (S3Client again = clientOf(folder.resolve("lawyers"))) {
            assertThatExceptionOfType(S3Exception.class)
                    .isThrownBy(() -> again.getObjectAsBytes(request -> request.bucket(PAPERS).key("paper-1")))
                    .satisfies(e -> assertThat(e.statusCode()).isEqualTo(403));
        }
    }
}

package io.spillway.system.thrasher;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

import io.spillway.cli.tiering.TargetOptions;
import io.spillway.cloud.api.CloudRemover;
import io.spillway.cloud.api.CloudStore;
import io.spillway.cloud.api.Listing;
import io.spillway.cluster.api.LiveFolder;
import io.spillway.cluster.api.account.Secret;
import io.spillway.system.command.CommandProcess;
import io.spillway.tiering.targets.RestoreSource;
import io.spillway.tiering.targets.TargetProviders;
import io.spillway.tiering.targets.TargetRequest;
import picocli.CommandLine;

import static org.assertj.core.api.Assertions.assertThat;

/** Loss and damage in targets and on volumes, of which nothing tells the product. */
final class DataFaults {
    static final List<Action> ALL = List.of(
            new Action("delete-backups", 7, Deployment::hidesFaults, DataFaults::deleteBackups),
            new Action("damage-backup", 4, DataFaults::hasFolderTarget, DataFaults::damageBackup),
            new Action("delete-packs", 7, DataFaults::hasFolderTarget, on -> harmPacks(on, file -> remove(on, file))),
            new Action("damage-packs", 5, DataFaults::hasFolderTarget, on -> harmPacks(on, DataFaults::rot)),
            new Action("fill-target", 6, on -> on.hidesFaults() && on.fillTarget.isPresent(), DataFaults::fillTarget),
            new Action("rot-chunks", 6, Deployment::hidesFaults, DataFaults::rotChunks));

    private static final String BUCKET_BACKUP = ".*/[0-9a-f]{64}/.*";

    private interface Harm {
        /** Returns what undoes it. */
        AutoCloseable to(Path file) throws IOException;
    }

    private DataFaults() {}

    private static boolean hasFolderTarget(Deployment on) {
        return on.hidesFaults() && !folders(on).isEmpty();
    }

    private static List<Path> folders(Deployment on) {
        return on.targets.stream().flatMap(target -> target.folder().stream()).toList();
    }

    private static List<Path> files(List<Path> folders, String pattern) throws Exception {
        List<Path> found = new ArrayList<>();
        for (Path folder : folders) {
            try (Stream<Path> files = LiveFolder.walk(folder)) {
                files.filter(file -> file.toString().matches(pattern) && Files.isRegularFile(file)).sorted()
                        .forEach(found::add);
            }
        }
        return found;
    }

    private static AutoCloseable remove(Deployment on, Path file) throws IOException {
        Path kept = Files.move(file, on.folder.resolve(on.newName("removed")));
        return () -> {
            if (Files.notExists(file)) {
                Files.move(kept, Files.createDirectories(file.getParent()).resolve(file.getFileName()));
            }
        };
    }

    /** Inverts the byte in the middle, and keeps the file's size and time. */
    private static AutoCloseable rot(Path file) throws IOException {
        FileTime modified = Files.getLastModifiedTime(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer middle = ByteBuffer.allocate(1);
            channel.read(middle, channel.size() / 2);
            channel.write(middle.put(0, (byte) ~middle.get(0)).rewind(), channel.size() / 2);
        }
        Files.setLastModifiedTime(file, modified);
        return () -> {
            if (Files.getLastModifiedTime(file).equals(modified)) {
                rot(file);
            }
        };
    }

    /** Harms the files that the product has not collected or replaced meanwhile, and returns what undoes it. */
    private static AutoCloseable harm(Deployment on, List<Path> files, Harm harm) throws IOException {
        List<AutoCloseable> repairs = new ArrayList<>();
        for (Path file : files) {
            try {
                repairs.add(harm.to(file));
                on.note("harm " + on.folder.relativize(file));
            } catch (NoSuchFileException e) {
                on.note("already collected: " + e.getFile());
            }
        }
        return () -> {
            for (AutoCloseable repair : repairs) {
                try {
                    repair.close();
                } catch (NoSuchFileException e) {
                    on.note("collected meanwhile: " + e.getFile());
                }
            }
        };
    }

    /** Only the owner's backups can be made again, so those of former owners are spared. */
    private static String ownBackups(Deployment on) throws Exception {
        var identity = new Properties();
        identity.load(new StringReader(Files.readString(on.primary.next().data.resolve("identity"))));
        return identity.getProperty("cluster") + "/backups/";
    }

    private static RestoreSource open(Deployment on, Deployment.Target target) throws Exception {
        TargetOptions options = CommandLine.populateCommand(new TargetOptions(),
                target.options().stream().map(Object::toString).toArray(String[]::new));
        Map<String, Secret> secrets = new HashMap<>();
        options.credentials().forEach((name, value) -> secrets.put(name, new Secret(value)));
        return RestoreSource.open(new TargetRequest(target.name(), options.type(), options.settings(), secrets),
                new TargetProviders(on.folder.resolve("no-node"), List.of()));
    }

    private static void deleteBackups(Deployment on) throws Exception {
        ClientActions.write(on);
        ProtectionActions.awaitRecoveryPoint(on);
        String pattern = on.any(List.of(".*", ".*/namespace/.*", BUCKET_BACKUP));
        for (Deployment.Target target : on.random.nextBoolean() ? on.targets : List.of(on.any(on.targets))) {
            deleteBackups(on, target, pattern);
        }
        Claims.auditAndCheck(on);
    }

    private static void deleteBackups(Deployment on, Deployment.Target target, String pattern) throws Exception {
        on.note("delete the backups " + pattern + " in " + target.namespace() + "~" + target.name());
        try (RestoreSource source = open(on, target)) {
            CloudStore store = source.target().store();
            for (Listing.Item item : store.listAll(ownBackups(on), 1000)) {
                if (item instanceof Listing.Stored stored && stored.key().value().matches(pattern)) {
                    assertThat(store.delete(List.of(stored.ref())))
                            .allMatch(CloudRemover.Removal.Gone.class::isInstance);
                }
            }
        }
    }

    private static void damageBackup(Deployment on) throws Exception {
        ClientActions.write(on);
        ProtectionActions.awaitRecoveryPoint(on);
        List<Path> backups = new ArrayList<>();
        for (Deployment.Target target : on.targets) {
            if (target.folder().isPresent()) {
                backups.addAll(files(List.of(target.folder().get()), ".*/" + ownBackups(on) + ".*"));
            }
        }
        if (!backups.isEmpty()) {
            Path ofOneFile = on.any(backups).getParent();
            var _ = harm(on, backups.stream().filter(file -> file.startsWith(ofOneFile)).toList(), DataFaults::rot);
            Claims.auditAndCheck(on);
        }
    }

    /** Harms packs of current objects and of the history, compares exit codes with the model, and puts them back. */
    private static void harmPacks(Deployment on, Harm harm) throws Exception {
        Optional<ModelBucket> bucket = ProtectionActions.drawUnlocked(on);
        Optional<ProtectionActions.Moment> moment = Optional.empty();
        if (bucket.isPresent()) {
            OperatorActions.tier(on, bucket.get());
            moment = on.random.nextBoolean() ? Optional.of(ProtectionActions.scramble(on, bucket.get())) : moment;
        }
        ProtectionActions.awaitRecoveryPoint(on);
        on.synchronise();
        List<Path> packs = files(folders(on), ".*\\.pack\\.object");
        if (folders(on).size() == on.targets.size()) {
            assertThat(packs).as("the packs in folder targets").isNotEmpty();
        }
        Collections.shuffle(packs, on.random);
        boolean complete = true;
        try (var _ = harm(on, packs.subList(packs.size() / 3, packs.size()), harm)) {
            boolean clean = Claims.audit(on);
            Claims.check(on);
            for (ModelBucket any : on.atPrimary().toList()) {
                Thrasher.require(on.model.violations(on.primary, any, _ -> !clean));
            }
            if (moment.isPresent()) {
                complete = rollBackAmidLosses(on, moment.get());
            } else if (bucket.isPresent()) {
                recallAmidLosses(on, bucket.get());
            }
        }
        Claims.audit(on);
        if (!complete) {
            moment.orElseThrow().rollBack(on);
        }
        ProtectionActions.awaitRecoveryPoint(on);
    }

    private static boolean rollBackAmidLosses(Deployment on, ProtectionActions.Moment moment) throws Exception {
        CommandProcess rollback = moment.attemptRollback(on);
        on.note("the rollback exits with " + rollback.code());
        if (rollback.code() == 0) {
            moment.acknowledge();
            requireReadable(on, moment.bucket(), "", "rollback");
        }
        return rollback.code() == 0;
    }

    private static void recallAmidLosses(Deployment on, ModelBucket bucket) throws Exception {
        CommandProcess recall = on.primary.attempt(bucket.tenant.namespace,
                "object recall --yes --wait --timeout 20s --keep-local 0s",
                bucket.name, "--prefix", ModelBucket.COLD);
        on.note("the recall exits with " + recall.code());
        if (recall.code() == 0) {
            requireReadable(on, bucket, ModelBucket.COLD, "recall");
        }
    }

    private static void requireReadable(Deployment on, ModelBucket bucket, String prefix, String command)
            throws Exception {
        for (String key : bucket.keys().stream().filter(any -> any.startsWith(prefix)).toList()) {
            Fact fact = bucket.objects.get(key);
            try {
                Thrasher.require(fact.judge(fact.probe.read(on.primary)).stream().toList());
            } catch (Unavailable e) {
                throw new AssertionError("the " + command + " exits with 0, but " + fact.name + " cannot be read", e);
            }
        }
    }

    private static void fillTarget(Deployment on) throws Exception {
        Deployment.Target target = on.targets.getFirst();
        ProtectionActions.awaitRecoveryPoint(on);
        try (var _ = on.fillTarget.orElseThrow().call()) {
            ClientActions.write(on);
            assertThat(on.primary.attempt(Site.DEFAULT, "backup create --to", target.name()).code())
                    .as("the exit code of a backup to a full target").isNotZero();
            Claims.auditAndCheck(on);
        }
        on.backUp(target);
        ProtectionActions.awaitRecoveryPoint(on);
    }

    /** Damages every chunk of a new object, most often before a round has copied it. */
    private static void rotChunks(Deployment on) throws Exception {
        ModelBucket bucket = on.any(ClientActions.writable(on));
        String key = "hot/" + on.newName("rotten");
        // No other object has about this size, and it is too small for erasure coding.
        byte[] body = new byte[40_000 + on.rottenObjects++ * 1_000];
        on.random.nextBytes(body);
        bucket.put(on.primary, key, body, ModelBucket.Upload.SINGLE);
        List<Path> chunks = files(on.primary.nodes.stream().flatMap(node -> node.volumes.stream()).toList(),
                ".*/[0-9a-f]{32}").stream().filter(file -> file.toFile().length() / 1_000 == body.length / 1_000)
                .toList();
        assertThat(chunks).as("the chunks of %s", key).isNotEmpty();
        var _ = harm(on, chunks, DataFaults::rot);
        ProtectionActions.awaitRecoveryPoint(on);
        Claims.auditAndCheck(on);
        on.check(fact -> fact.name.startsWith(bucket + "/" + key));
        for (String path : bucket.objects.keySet().stream().filter(any -> any.startsWith(key)).toList()) {
            bucket.delete(on.primary, path);
        }
        on.primary.run(bucket.tenant.namespace, "bucket history purge --yes", bucket.name, "--before", Instant.now());
        on.secure();
    }
}

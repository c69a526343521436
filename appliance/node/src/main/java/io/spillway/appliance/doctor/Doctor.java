package io.spillway.appliance.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.appliance.configuration.AdminConfiguration;
import io.spillway.appliance.configuration.Configuration;
import io.spillway.appliance.configuration.HostPort;
import io.spillway.cluster.api.file.FileErrors;
import io.spillway.cluster.api.text.DataSize;
import io.spillway.cluster.chunk.DirectoryChunkVolume;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;
import io.spillway.cluster.datadirectory.NodeIdentity;
import io.spillway.gateway.s3.S3GatewayConfiguration.Tls;
import io.spillway.gateway.s3.tls.CertificateFiles;

/** Examines a node's configuration, clock, disks, files and certificates. */
public final class Doctor {
    /** The store keeps this much of each disk free for itself. */
    private static final long DISK_RESERVE_BYTES = 256L << 20;
    private static final int LOW_SPACE_PERCENT = 10;
    /** Each PUT waits for a sync or two. */
    private static final Duration SLOW_SYNC = Duration.ofMillis(50);
    private static final int SYNC_SAMPLES = 5;
    /** Open buckets, connections and chunk files of a busy node. */
    private static final long MIN_OPEN_FILE_LIMIT = 4096;
    private static final Duration CERTIFICATE_WARNING_PERIOD = Duration.ofDays(30);
    private static final List<String> SECRET_FILES = List.of("admin-token", "admin-keys", "credentials", "master.key");
    private static final Set<PosixFilePermission> NON_OWNER_PERMISSIONS = EnumSet.of(PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);
    /** One of these programs keeps a Linux machine's clock right. */
    private static final List<String> TIME_SERVICES = List.of("chronyd", "ntpd", "systemd-timesyn", "openntpd",
            "ptp4l");

    private final Configuration configuration;
    private final Clock clock;
    private final Path procFolder;
    private final List<Finding> findings = new ArrayList<>();

    public Doctor(Configuration configuration, Clock clock) {
        this(configuration, clock, Path.of("/proc"));
    }

    Doctor(Configuration configuration, Clock clock, Path procFolder) {
        this.configuration = configuration;
        this.clock = clock;
        this.procFolder = procFolder;
    }

    public enum Severity {
        OK,
        /** The node works now, but is likely to fail later. */
        WARNING,
        FAILURE
    }

    /**
     * The result of one check.
     *
     * @param remedy empty if the check passed
     */
    public record Finding(Severity grade, String what, String remedy) {}

    /**
     * Runs all checks.
     *
     * @param process the appliance's PID, if it is running
     */
    public List<Finding> examine(Optional<Long> process) {
        findings.clear();
        Path data = configuration.node().data();
        if (DataDirectory.isComplete(data)) {
            checkSecretPermissions(data);
            checkClock(data);
            checkDisk("data directory", data);
            configuration.node().volumes().forEach(this::checkVolume);
        } else {
            recordProblem(Severity.FAILURE, "there is no data directory at " + data,
                    "name it with --data or --config, or make it: spillway node init");
        }
        checkPort("s3.address", configuration.s3().address(), configuration.s3().tls());
        checkAdminPort(data);
        process.ifPresent(this::checkOpenFiles);
        return List.copyOf(findings);
    }

    private void recordSuccess(String what) {
        findings.add(new Finding(Severity.OK, what, ""));
    }

    private void recordProblem(Severity grade, String what, String remedy) {
        findings.add(new Finding(grade, what, remedy));
    }

    private void checkSecretPermissions(Path data) {
        List<Path> open = SECRET_FILES.stream().map(data::resolve).filter(Doctor::isOpenToOthers).toList();
        if (open.isEmpty()) {
            recordSuccess("files with secrets are private");
        }
        open.forEach(file -> recordProblem(Severity.FAILURE, "others can read or change " + file, "chmod 600 " + file));
    }

    private static boolean isOpenToOthers(Path file) {
        try {
            return Files.exists(file) && Files.getPosixFilePermissions(file).stream()
                    .anyMatch(NON_OWNER_PERMISSIONS::contains);
        } catch (IOException _) {
            return false;
        }
    }

    private void checkClock(Path data) {
        try {
            Instant made = DataDirectory.identityOf(data).map(NodeIdentity::created).orElse(Instant.EPOCH);
            if (clock.instant().isBefore(made)) {
                recordProblem(Severity.FAILURE, "the clock shows " + clock.instant()
                        + ", before the data directory was made",
                        "set the clock; policies and request signatures depend on it");
                return;
            }
        } catch (DataDirectoryException e) {
            recordProblem(Severity.FAILURE, String.valueOf(e.getMessage()),
                    "put back the file from a copy of this data directory");
            return;
        }
        if (isAnyRunning(TIME_SERVICES)) {
            recordSuccess("a time service synchronizes the clock");
        } else {
            recordProblem(Severity.WARNING, "no time service runs here, so the clock may drift",
                    "apt install chrony; S3 refuses clients whose clock differs by 15 minutes");
        }
    }

    private boolean isAnyRunning(Collection<String> names) {
        try (Stream<Path> all = Files.list(procFolder)) {
            return all.anyMatch(process -> {
                try {
                    return names.contains(Files.readString(process.resolve("comm")).strip());
                } catch (IOException _) {
                    return false;
                }
            });
        } catch (IOException _) {
            return false;
        }
    }

    private void checkVolume(Path volume) {
        if (DirectoryChunkVolume.existsAt(volume)) {
            checkDisk("volume", volume);
        } else {
            recordProblem(Severity.FAILURE, "there is no volume at " + volume,
                    "mount its disk; if the volume is new, make it: spillway node init");
        }
    }

    private void checkDisk(String what, Path folder) {
        String name = what + " " + folder;
        try {
            FileStore store = Files.getFileStore(folder);
            long free = store.getUsableSpace();
            String freeSpace = new DataSize(free) + " of " + new DataSize(store.getTotalSpace()) + " free";
            if (free < DISK_RESERVE_BYTES) {
                recordProblem(Severity.FAILURE, name + ": " + freeSpace + ", so nothing new is written",
                        "free some space or enlarge the disk; deletes still work");
            } else if (free * 100 / store.getTotalSpace() < LOW_SPACE_PERCENT) {
                recordProblem(Severity.WARNING, name + ": " + freeSpace,
                        "free some space, add a volume, or let a policy move more to a target");
            } else {
                recordSuccess(name + ": " + freeSpace);
            }
            testWrite(name, folder);
        } catch (IOException e) {
            recordProblem(Severity.FAILURE, name + " cannot be used: " + FileErrors.describe(e),
                    "look at the disk and its mount (dmesg), and at who owns the folder");
        }
    }

    /** Writes a small file as the store does, with attributes and syncs, and removes it. */
    private void testWrite(String name, Path folder) throws IOException {
        Path file = Files.createTempFile(folder, ".doctor-", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long begin = System.nanoTime();
            for (int i = 0; i < SYNC_SAMPLES; i++) {
                channel.write(ByteBuffer.wrap(new byte[4096]));
                channel.force(true);
            }
            Duration sync = Duration.ofNanos((System.nanoTime() - begin) / SYNC_SAMPLES);
            if (sync.compareTo(SLOW_SYNC) > 0) {
                recordProblem(Severity.WARNING, "%s: a sync takes %d ms, and each PUT waits for it".formatted(name,
                        sync.toMillis()),
                        "use a faster disk or one with a protected write cache, or find out what else writes there");
            }
            UserDefinedFileAttributeView attributes = Files.getFileAttributeView(file,
                    UserDefinedFileAttributeView.class);
            attributes.write("spillway.doctor", StandardCharsets.UTF_8.encode("x"));
        } catch (UnsupportedOperationException | NullPointerException | IOException e) {
            recordProblem(Severity.FAILURE, name + ": files cannot be written with attributes (" + e.getMessage() + ")",
                    "use ext4 or XFS, mounted for writing, and check who owns the folder");
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void checkAdminPort(Path data) {
        AdminConfiguration admin = configuration.admin();
        if (admin.hasGeneratedCertificate(data) && !Files.exists(admin.tls().orElseThrow().certificate())) {
            recordSuccess("the next start generates the certificate of admin.address");
        } else {
            admin.tls().ifPresent(tls -> checkCertificate("admin.address", tls));
        }
    }

    private void checkPort(String key, HostPort address, Optional<Tls> tls) {
        if (tls.isPresent()) {
            checkCertificate(key, tls.get());
        } else if (address.isRemote()) {
            recordProblem(Severity.WARNING, key + " " + address + " speaks plain HTTP to other machines",
                    "set " + key.replace("address", "tls.certificate") + " and " + key.replace("address", "tls.key"));
        }
    }

    private void checkCertificate(String key, Tls tls) {
        if (isOpenToOthers(tls.key())) {
            recordProblem(Severity.FAILURE, "others can read or change the TLS key " + tls.key(), "chmod 600 "
                    + tls.key());
        }
        try (CertificateFiles files = CertificateFiles.open(tls.certificate(), tls.key())) {
            X509Certificate certificate = files.current();
            Instant end = certificate.getNotAfter().toInstant();
            Duration left = Duration.between(clock.instant(), end);
            String what = "the certificate of " + key + " expires on " + end;
            String remedy = "put a new one into " + tls.certificate() + "; it is loaded without a restart";
            if (left.isNegative()) {
                recordProblem(Severity.FAILURE, "the certificate of " + key + " expired on " + end, remedy);
            } else if (left.compareTo(CERTIFICATE_WARNING_PERIOD) < 0) {
                recordProblem(Severity.WARNING, what, remedy);
            } else {
                recordSuccess(what);
            }
        } catch (CertificateException e) {
            recordProblem(Severity.FAILURE, key + ": " + e.getMessage(),
                    "put a certificate and its key in PEM form there");
        }
    }

    private void checkOpenFiles(long process) {
        Path of = procFolder.resolve(Long.toString(process));
        try (Stream<Path> open = Files.list(of.resolve("fd"))) {
            long count = open.count();
            long limit = Files.readAllLines(of.resolve("limits")).stream()
                    .filter(line -> line.startsWith("Max open files")).map(line -> line.split(" +", -1)[3])
                    .mapToLong(word -> word.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(word)).findFirst()
                    .orElse(Long.MAX_VALUE);
            if (limit < MIN_OPEN_FILE_LIMIT || count > limit / 10 * 8) {
                recordProblem(Severity.WARNING, "the appliance has opened %d files and may open %d".formatted(count,
                        limit),
                        "raise the limit (LimitNOFILE= of its unit, or ulimit -n) to 65536 and restart it");
            } else {
                recordSuccess("the appliance has opened %d of %d files".formatted(count, limit));
            }
        } catch (IOException | NumberFormatException _) {
            recordProblem(Severity.WARNING, "the open files of process " + process + " cannot be counted",
                    "run this as the user of the appliance, or as root");
        }
    }
}

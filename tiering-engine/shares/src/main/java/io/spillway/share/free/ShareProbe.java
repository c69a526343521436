package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.spillway.cluster.api.name.Shell;
import io.spillway.share.server.Descriptor;
import io.spillway.share.server.ShareFolder;
import io.spillway.share.server.SmbFolder;
import io.spillway.share.smb.SmbAttributes.Loss;
import io.spillway.transfer.folder.FileAcls;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;
import io.spillway.transfer.folder.Xattrs;

/**
 * Tries on a file of its own whether a put-back could restore what the files of a plan have. A file server decides that
 * by rules which its clients cannot see.
 */
final class ShareProbe {
    static final String ACLS = "ACLs";

    private static final int MAX_SAMPLES = 16;
    /** Each user has a descriptor of their own, and a sample takes about 20 round trips. */
    private static final int MAX_SMB_SAMPLES = 200;
    /** An even second, which every file system can store. */
    private static final Instant OLD_TIME = Instant.parse("2001-02-03T04:05:06Z");

    private final Set<Integer> owners = new TreeSet<>();
    private final Set<Integer> groups = new TreeSet<>();
    private final Set<Integer> modes = new TreeSet<>();
    private final Map<String, String> xattrs = new TreeMap<>();

    /** One set of attributes for each security descriptor and each combination of other attributes. */
    private final Map<List<Object>, Sample> smbSamples = new HashMap<>();

    private record Sample(String name, Map<String, String> attributes) {}

    private interface Change {
        void apply(Path file) throws IOException;
    }

    /** Notes the attributes of a file that is to leave. */
    void sample(String name, FileStatus status, Map<String, String> attributes) {
        add(status.uid(), owners);
        add(status.gid(), groups);
        add(status.mode() & 0777, modes);
        if (smbSamples.size() < MAX_SMB_SAMPLES && attributes.containsKey(FileAcls.SMB)) {
            smbSamples.putIfAbsent(List.of(attributes.get(FileAcls.SMB), attributes.keySet()),
                    new Sample(name, attributes));
        }
        if (xattrs.size() < MAX_SAMPLES) {
            attributes.forEach(xattrs::putIfAbsent);
        }
    }

    private static void add(int value, Set<Integer> samples) {
        if (samples.size() < MAX_SAMPLES) {
            samples.add(value);
        }
    }

    /** Names what a file in this folder does not keep. */
    List<String> findLosses(ShareFolder folder) throws IOException {
        return switch (folder) {
            case Descriptor local -> findLosses(local.handle());
            case SmbFolder remote -> {
                Map<Loss, String> lost = new EnumMap<>(Loss.class);
                for (Sample sample : smbSamples.values()) {
                    remote.probe(sample.attributes).forEach(loss -> lost.putIfAbsent(loss, sample.name));
                }
                yield lost.entrySet().stream()
                        .map(loss -> loss.getKey().subject() + " (for example of " + Shell.quote(loss.getValue()) + ")")
                        .toList();
            }
        };
    }

    private List<String> findLosses(Path folder) throws IOException {
        Set<String> lost = new LinkedHashSet<>();
        for (int uid : owners) {
            test(folder, file -> Posix.setOwner(file, uid, -1), status -> status.uid() == uid, "owners", lost);
        }
        for (int gid : groups) {
            test(folder, file -> Posix.setOwner(file, -1, gid), status -> status.gid() == gid, "groups", lost);
        }
        for (int mode : modes) {
            test(folder, file -> Files.setAttribute(file, "unix:mode", mode), status -> (status.mode() & 0777) == mode,
                    "modes", lost);
        }
        test(folder, file -> Posix.setTimes(file, OLD_TIME, OLD_TIME), status -> status.modified().equals(OLD_TIME),
                "modification times", lost);
        for (Map.Entry<String, String> xattr : xattrs.entrySet()) {
            test(folder, file -> new Xattrs(file).set(xattr.getKey(), xattr.getValue()), _ -> true,
                    FileAcls.isAcl(xattr.getKey()) ? ACLS : "the extended attribute " + xattr.getKey(), lost);
        }
        return List.copyOf(lost);
    }

    private static void test(Path folder, Change change, Predicate<FileStatus> isKept, String what, Set<String> lost)
            throws IOException {
        Path file = Files.createTempFile(folder, ".probe", "");
        try {
            change.apply(file);
            if (!isKept.test(FileStatus.of(file))) {
                lost.add(what);
            }
        } catch (FileSystemException _) {
            lost.add(what);
        } finally {
            Files.delete(file);
        }
    }
}

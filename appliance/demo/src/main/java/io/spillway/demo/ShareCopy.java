package io.spillway.demo;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.spillway.cluster.api.digest.Digests;
import io.spillway.demo.SourceFiles.SourceFile;
import io.spillway.share.survey.ShareSurvey;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Posix;

/**
 * A copy of some of the user's files, which a tour may free. It shares no link with the originals.
 *
 * @param fingerprints the SHA-256 and the modification time of each file as it was copied, by its name
 * @param backdated whether files were made older, because none was cold
 */
record ShareCopy(Path root, Map<String, String> fingerprints, boolean backdated) {

    private static final Duration BACKDATING = Duration.ofDays(730);
    private static final int BUFFER_BYTES = 256 << 10;

    static ShareCopy create(List<SourceFile> files, Path root) throws IOException {
        Instant threshold = Instant.now().minus(Duration.ofDays(ShareSurvey.THRESHOLD_DAYS.getFirst()));
        boolean backdate = files.stream().noneMatch(
                file -> file.size() > 0 && file.path().toFile().lastModified() < threshold.toEpochMilli());
        Map<String, String> fingerprints = new TreeMap<>();
        int withContent = 0;
        for (SourceFile file : files) {
            FileStatus original = FileStatus.of(file.path());
            Path copy = root.resolve(file.key());
            Files.createDirectories(copy.getParent());
            copyWithoutTrace(file.path(), copy);
            String digest = digest(copy);
            if (backdate && file.size() > 0 && withContent++ % 2 == 0) {
                Instant old = Instant.now().minus(BACKDATING);
                Posix.setTimes(copy, old, old);
            } else {
                Posix.setTimes(copy, original.accessed(), original.modified());
            }
            fingerprints.put(file.key(), digest + Files.getLastModifiedTime(copy));
        }
        return new ShareCopy(root.toRealPath(), fingerprints, backdate);
    }

    /** An ordinary read would make the original look warm to a later survey. Only root and the owner can avoid that. */
    private static void copyWithoutTrace(Path original, Path copy) throws IOException {
        int descriptor = Posix.open(original);
        try (OutputStream out = Files.newOutputStream(copy)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            int length;
            while ((length = Posix.read(descriptor, original, ByteBuffer.wrap(buffer))) > 0) {
                out.write(buffer, 0, length);
            }
        } finally {
            Posix.close(descriptor, original);
        }
    }

    private static String digest(Path file) throws IOException {
        try (var in = new DigestInputStream(Files.newInputStream(file), Digests.sha256())) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest());
        }
    }

    List<Path> listMissing() {
        return fingerprints.keySet().stream().map(root::resolve).filter(Files::notExists).toList();
    }

    void requireIntact() throws DemoException, IOException {
        for (Map.Entry<String, String> expected : fingerprints.entrySet()) {
            Path file = root.resolve(expected.getKey());
            if (!Files.exists(file) || !expected.getValue().equals(digest(file) + Files.getLastModifiedTime(file))) {
                throw new DemoException(file + " is missing, or is not as it was before the offload");
            }
        }
    }
}

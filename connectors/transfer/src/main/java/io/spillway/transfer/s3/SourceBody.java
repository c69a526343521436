package io.spillway.transfer.s3;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.cluster.api.object.Checksum;
import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.transfer.Finding.Kind;
import io.spillway.transfer.PartsDigest;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest.Option;
import io.spillway.transfer.s3.S3Failures.ObjectFailure;

/**
 * The bytes of a source version, verified by the best evidence there is: its ETag, a checksum, or a second download.
 */
final class SourceBody implements ObjectSource, AutoCloseable {
    private static final int BLOCK = 64 << 10;

    static final String MISMATCH = "its bytes do not match its ETag. Either it is damaged, or the source's ETags are"
            + " not MD5s; in that case add --opaque-etags";

    private final S3Source source;
    private final SourceDownload download;
    private final SourceVersion version;
    private final SourceHeaders headers;
    /** The store computes these anyway, and refuses the write if one differs. */
    private final Map<ChecksumAlgorithm, byte[]> byStore = new EnumMap<>(ChecksumAlgorithm.class);
    /** The candidate checksums. One match verifies the bytes. */
    private final List<ExpectedDigest> claims = new ArrayList<>();
    /** A digest of the bytes, if they may have to be compared with a second download. */
    private final Optional<PartsDigest> fingerprint;
    private final byte[] block;
    private boolean ended;
    private boolean verified;

    /**
     * An expected checksum.
     *
     * @param refusal the error if no checksum matches; empty if this one may differ even for intact bytes
     */
    private record ExpectedDigest(PartsDigest digest, String hex, Optional<String> refusal) {}

    /** Carries a failure through the store, which passes on an {@link IOException} unchanged. */
    static final class Failed extends IOException {
        Failed(Exception cause) {
            super(cause);
        }

        ObjectFailure unwrap() throws TransferException {
            if (getCause() instanceof TransferException job) {
                throw job;
            }
            return getCause() instanceof ObjectFailure failure
                    ? failure
                    : new ObjectFailure(Kind.UNREADABLE, String.valueOf(getMessage()));
        }
    }

    SourceBody(S3Source source, SourceVersion version, List<Long> partSizes, Set<Option> options)
            throws TransferException, ObjectFailure {
        this.source = source;
        this.version = version;
        block = new byte[Math.clamp(version.size(), 1, BLOCK)];
        download = new SourceDownload(source, version);
        headers = download.headers();
        claimChecksums(partSizes);
        boolean doubtful = isEtagDoubtful(headers, options);
        boolean binding = !usesKms(headers) && !doubtful;
        boolean md5 = version.hasMd5Etag();
        if (md5 && binding && (headers.checksums().isEmpty() || headers.isAws())) {
            byStore.put(ChecksumAlgorithm.MD5, HexFormat.of().parseHex(version.etag()));
        } else if (byStore.isEmpty() && (md5 || !partSizes.isEmpty())) {
            claims.add(new ExpectedDigest(new PartsDigest(ChecksumAlgorithm.MD5, partSizes), version.etag().substring(0,
                    32),
                    Optional.of(MISMATCH).filter(_ -> binding)));
        }
        fingerprint = byStore.isEmpty() && (doubtful || options.contains(Option.CHECKSUM))
                ? Optional.of(new PartsDigest(ChecksumAlgorithm.SHA256, List.of()))
                : Optional.empty();
    }

    private static boolean usesKms(SourceHeaders headers) {
        return headers.encryption().filter(method -> method.startsWith("aws:kms")).isPresent();
    }

    /** AWS keeps the MD5 under SSE-S3. Other services may not. */
    private static boolean isEtagDoubtful(SourceHeaders headers, Set<Option> options) {
        return options.contains(Option.OPAQUE_ETAGS)
                || (!usesKms(headers) && headers.encryption().isPresent() && !headers.isAws());
    }

    /** Whether a copy that was written with these options would have been refused, had its bytes been wrong. */
    static boolean wasSurelyVerified(SourceVersion version, SourceHeaders headers, ObjectStat copy,
            Set<Option> options) {
        boolean byChecksum = !version.etag().contains("-") && !copy.checksums().isEmpty();
        boolean byEtag = !usesKms(headers) && !isEtagDoubtful(headers, options)
                && (version.hasMd5Etag() || !copy.partSizes().isEmpty());
        return byChecksum || byEtag;
    }

    /** A multipart object's checksum is tried both ways, since services mislabel it. */
    private void claimChecksums(List<Long> partSizes) {
        if (!version.etag().contains("-") && !isComposite()) {
            byStore.putAll(headers.checksums());
            return;
        }
        boolean decisive = !partSizes.isEmpty()
                || headers.checksumKind().equals(Optional.of(Checksum.Kind.FULL_OBJECT));
        headers.checksums().forEach((algorithm, value) -> Stream
                .of(partSizes, isComposite() ? partSizes : List.<Long>of()).distinct()
                .forEach(layout -> claims.add(new ExpectedDigest(new PartsDigest(algorithm, layout),
                        HexFormat.of().formatHex(value),
                        Optional.of("its bytes do not match its " + algorithm + " checksum").filter(_ -> decisive)))));
    }

    private boolean isComposite() {
        return headers.checksumKind().equals(Optional.of(Checksum.Kind.COMPOSITE));
    }

    /** The checksums of the whole object that its copy should have. */
    Set<ChecksumAlgorithm> algorithms() {
        return isComposite() ? Set.of() : headers.checksums().keySet();
    }

    /** Describes the weaker check that was made when verification was impossible. */
    String evidence() {
        return fingerprint.isPresent() ? "two downloads were equal" : "only its length was checked";
    }

    SourceHeaders headers() {
        return headers;
    }

    /** Returns whether the bytes matched the ETag or a checksum; it is valid only after the write. */
    boolean isVerified() {
        return verified;
    }

    @Override
    public OptionalLong length() {
        return OptionalLong.of(version.size());
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        try {
            int read = ended ? -1 : download.read(block, Math.min(block.length, target.remaining()));
            if (read >= 0) {
                claims.forEach(claim -> claim.digest().update(block, read));
                fingerprint.ifPresent(digest -> digest.update(block, read));
                target.put(block, 0, read);
            } else if (!ended) {
                ended = true;
                verify();
            }
            return read;
        } catch (TransferException | ObjectFailure e) {
            throw new Failed(e);
        }
    }

    private void verify() throws TransferException, ObjectFailure {
        source.retries().recordDownload(version);
        if (!byStore.containsKey(ChecksumAlgorithm.MD5) && !version.matchesEtag(headers.etag())) {
            throw new ObjectFailure(Kind.UNSTABLE, "it has another ETag than in the listing");
        }
        verified = !byStore.isEmpty() || claims.stream()
                .anyMatch(claim -> HexFormat.of().formatHex(claim.digest().finish()).equalsIgnoreCase(claim.hex()));
        if (verified) {
            return;
        }
        Optional<String> refusal = claims.stream().flatMap(claim -> claim.refusal().stream()).findFirst();
        if (refusal.isPresent()) {
            throw new ObjectFailure(Kind.UNREADABLE, refusal.get());
        }
        if (fingerprint.isPresent() && !Arrays.equals(fingerprint.get().finish(), downloadAgain())) {
            throw new ObjectFailure(Kind.UNREADABLE, "two downloads gave different bytes");
        }
    }

    private byte[] downloadAgain() throws TransferException, ObjectFailure {
        PartsDigest digest = new PartsDigest(ChecksumAlgorithm.SHA256, List.of());
        try (SourceDownload again = new SourceDownload(download)) {
            for (int read = again.read(block, block.length); read >= 0; read = again.read(block, block.length)) {
                source.throttle().throttleAndCount(read);
                digest.update(block, read);
            }
        }
        return digest.finish();
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return byStore;
    }

    @Override
    public void close() {
        download.close();
    }
}

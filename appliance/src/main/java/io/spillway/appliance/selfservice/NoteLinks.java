package io.spillway.appliance.selfservice;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import javax.crypto.spec.SecretKeySpec;

import io.spillway.cluster.api.change.ContainerRef;
import io.spillway.cluster.api.digest.Digests;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.ContainerDocuments;
import io.spillway.cluster.directory.ContainerEntries;
import io.spillway.cluster.directory.command.Cbor;
import io.spillway.transfer.TransferException;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Signs, verifies and revokes the links of notes. The key and the revocations are a document of the bucket, so a link lasts
 * through a restore and a failover as the ledger does.
 */
public record NoteLinks(ContainerEntries containers, ContainerDocuments documents, SecureRandom random) {
    private static final String DOCUMENT = "ledger-links";
    private static final int KEY_BYTES = 32;
    private static final int SIGNATURE_BYTES = 16;
    /** With the longest keys, this many fit into a document. */
    private static final int MAX_REVOCATIONS = 40;
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    /**
     * The folder that a link is for.
     *
     * @param share the address of the share's root
     * @param folder relative to that root; empty, or ending in a slash
     */
    public record Place(ContainerName bucket, String prefix, String share, String folder) {}

    /** @param revoked whether an operator has withdrawn the link since it was signed */
    record Link(Place place, boolean revoked) {}

    /**
     * @param serial counts the revocations; a link carries the value that it was signed at
     * @param revocations the serial of the last revocation of each key prefix
     */
    record Signer(String key, long serial, Map<String, Long> revocations) {}

    /** Returns the last segment of the link for a folder. */
    public String sign(Place place) throws ObjectStoreException {
        Signer signer = find(place.bucket).orElse(null);
        if (signer == null) {
            signer = update(place.bucket, UnaryOperator.identity());
        }
        String fields = ENCODER.encodeToString(String.join("\0", place.bucket.value(), place.prefix, place.share,
                place.folder, Long.toString(signer.serial)).getBytes(UTF_8));
        return fields + "." + signatureOf(fields, signer);
    }

    /** Returns nothing unless this appliance has signed exactly this token. */
    Optional<Link> verify(String token) throws ObjectStoreException {
        String[] parts = token.split("\\.", -1);
        try {
            String[] fields = new String(Base64.getUrlDecoder().decode(parts[0]), UTF_8).split("\0", -1);
            if (parts.length != 2 || fields.length != 5) {
                return Optional.empty();
            }
            var place = new Place(new ContainerName(fields[0]), fields[1], fields[2], fields[3]);
            long serial = Long.parseLong(fields[4]);
            return find(place.bucket)
                    .filter(signer -> MessageDigest.isEqual(signatureOf(parts[0], signer).getBytes(UTF_8),
                            parts[1].getBytes(UTF_8)))
                    .map(signer -> new Link(place, signer.revocations.entrySet().stream().anyMatch(
                            each -> each.getValue() > serial
                                    && (place.prefix + place.folder).startsWith(each.getKey()))));
        } catch (IllegalArgumentException | ObjectStoreException.NoSuchContainer _) {
            return Optional.empty();
        }
    }

    /**
     * Revokes the existing links of a folder and of all folders below it.
     *
     * @param folder the prefix of its keys; empty, or ending in a slash
     */
    public void revoke(ContainerName bucket, String folder) throws ObjectStoreException, TransferException.Refused {
        Set<String> revoked = find(bucket).orElseThrow(() -> new TransferException.Refused(
                "no note of bucket " + bucket.localName() + " has a link")).revocations.keySet();
        if (revoked.stream().filter(other -> !other.startsWith(folder)).count() >= MAX_REVOCATIONS) {
            throw new TransferException.Refused("the links of " + MAX_REVOCATIONS
                    + " folders of this bucket are revoked,"
                    + " which is the limit; revoke a folder that contains several of them, or the whole bucket");
        }
        Signer _ = update(bucket, signer -> {
            Map<String, Long> revocations = new TreeMap<>(signer.revocations);
            revocations.keySet().removeIf(other -> other.startsWith(folder));
            revocations.put(folder, signer.serial + 1);
            return new Signer(signer.key, signer.serial + 1, revocations);
        });
    }

    private ContainerRef refOf(ContainerName bucket) throws ObjectStoreException {
        return containers.findContainer(bucket).orElseThrow(() -> new ObjectStoreException.NoSuchContainer(bucket))
                .ref();
    }

    private Optional<Signer> find(ContainerName bucket) throws ObjectStoreException {
        return signerIn(documents.documents(refOf(bucket)));
    }

    private static Optional<Signer> signerIn(Map<String, String> all) {
        return Optional.ofNullable(all.get(DOCUMENT)).map(text -> Cbor.decodeBase64(text, Signer.class));
    }

    private Signer update(ContainerName bucket, UnaryOperator<Signer> change) throws ObjectStoreException {
        while (true) {
            Map<String, String> before = documents.documents(refOf(bucket));
            Signer after = change.apply(signerIn(before).orElseGet(this::createSigner));
            if (documents.swapDocuments(refOf(bucket), before, Map.of(DOCUMENT, Cbor.encodeBase64(after)))) {
                return after;
            }
        }
    }

    private Signer createSigner() {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new Signer(ENCODER.encodeToString(key), 0, Map.of());
    }

    private static String signatureOf(String fields, Signer signer) {
        return ENCODER.encodeToString(Arrays.copyOf(
                Digests.hmac(new SecretKeySpec(signer.key.getBytes(UTF_8), "HmacSHA256"))
                        .doFinal(fields.getBytes(UTF_8)),
                SIGNATURE_BYTES));
    }
}

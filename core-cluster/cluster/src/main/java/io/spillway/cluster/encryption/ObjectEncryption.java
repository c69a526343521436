package io.spillway.cluster.encryption;

import java.time.Duration;
import java.util.Optional;
import javax.crypto.SecretKey;

import io.spillway.cluster.api.encryption.BucketEncryption;
import io.spillway.cluster.api.encryption.CipherFormat;
import io.spillway.cluster.api.encryption.DataKey;
import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.encryption.KeyService;
import io.spillway.cluster.api.object.Encryption;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat.ObjectAttributes;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.ObjectStoreException.KeyRefused;
import io.spillway.cluster.directory.ContainerEntries.ContainerEntry;
import io.spillway.cluster.directory.Directory;
/** Decides how new objects are encrypted, and finds the keys of stored ones. */
public final class ObjectEncryption {
    private final Directory directory;
    private final EncryptionSettings settings;

    public ObjectEncryption(Directory directory, EncryptionSettings settings) {
        this.directory = directory;
        this.settings = settings;
    }

    /** Returns what the request asks for, or else the default of the bucket, or else that of the node. */
    public Optional<Encryption> choose(ContainerEntry container, Encryption.Request request)
            throws ObjectStoreException {
        String document = directory.documents().appliedDocuments(container.ref()).get(BucketEncryption.KIND);
        BucketEncryption bucket = document == null ? BucketEncryption.NONE : BucketEncryption.parse(document);
        if (bucket.blocksCustomerKeys() && request.key().isPresent()) {
            throw new KeyRefused(KeyRefused.Reason.DENIED,
                    "bucket " + container.name() + " blocks SSE-C; use SSE-S3 or SSE-KMS");
        }
        return request.wanted().or(bucket::byDefault)
                .or(() -> settings.always() ? Optional.of(Encryption.S3) : Optional.empty());
    }

    /** Whether a copy of an object onto itself can keep the stored bytes. */
    public boolean canKeepStoredBytes(ContainerEntry container, ObjectAttributes stored, Encryption.Request request)
            throws ObjectStoreException {
        return request.equals(Encryption.Request.NONE)
                && choose(container, request).equals(Envelope.of(stored).map(Envelope::encryption));
    }

    /** Creates the key of a new object or upload; empty if it is stored as plaintext. */
    public Optional<BodyKey> newKey(ContainerEntry container, Encryption.Request request) throws ObjectStoreException {
        Optional<Encryption> chosen = choose(container, request);
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        CipherFormat format = CipherFormat.GCM;
        Encryption encryption = chosen.get();
        Envelope.KeyHolder holder;
        DataKey key;
        if (encryption.kind() == Encryption.Kind.CUSTOMER) {
            holder = Envelope.KeyHolder.CUSTOMER;
            key = DataKey.generate(request.key().orElseThrow(), format.keyBytes());
        } else {
            String keyId = encryption.usesDefaultKey() ? settings.vaultKey().orElse("") : encryption.keyId();
            holder = settings.vault().isPresent() && !keyId.isEmpty()
                    ? Envelope.KeyHolder.VAULT
                    : Envelope.KeyHolder.BUILT_IN;
            key = keyService(holder).generate(container.account(), keyId, format.keyBytes());
            if (key.key().getEncoded().length != format.keyBytes()) {
                throw new KeyRefused(KeyRefused.Reason.DENIED,
                        "the key service returned a data key of the wrong length; it must honour the parameter bits");
            }
        }
        return Optional.of(new BodyKey(new Envelope(format, encryption, holder, key.wrapped(), ""), key.key(), ""));
    }

    /** Returns the upload's key with a new nonce, so that a part that is uploaded twice never reuses a key stream. */
    public Optional<BodyKey> partKey(ObjectAttributes upload, int number, Optional<SecretKey> customerKey)
            throws ObjectStoreException {
        Optional<Envelope> envelope = Envelope.of(upload);
        Optional<SecretKey> ofCustomer = checkUploadKey(envelope, customerKey);
        if (envelope.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new BodyKey(envelope.get(), unwrapKey("the upload", envelope.get(), ofCustomer),
                PartNonces.generate(envelope.get().format(), number)));
    }

    /**
     * Checks a customer key against an upload. S3 treats a wrong one as a bad request here, and as denied on a read.
     */
    public static Optional<SecretKey> checkUploadKey(Optional<Envelope> envelope, Optional<SecretKey> customerKey)
            throws KeyRefused {
        try {
            return Envelope.checkCustomerKey(envelope, customerKey);
        } catch (KeyRefused _) {
            throw new KeyRefused(KeyRefused.Reason.INVALID,
                    "Send the same SSE-C parameters as with CreateMultipartUpload.");
        }
    }

    /** Returns the plaintext of stored content, or closes the content and throws. */
    public ObjectContent decrypt(ObjectContent stored, Optional<SecretKey> customerKey, Runnable onTampering)
            throws ObjectStoreException {
        try {
            Optional<Envelope> envelope = Envelope.of(stored.stat().attributes());
            Optional<SecretKey> ofCustomer = Envelope.checkCustomerKey(envelope, customerKey);
            return envelope.isEmpty()
                    ? stored
                    : new DecryptedContent(stored, unwrapKey(stored.stat().ref(), envelope.get(), ofCustomer),
                            envelope.get(),
                            () -> {
                                onTampering.run();
                                return DecryptedBody.tamperedError(stored.stat().ref());
                            });
        } catch (ObjectStoreException | RuntimeException e) {
            stored.close();
            throw e;
        }
    }

    private SecretKey unwrapKey(Object name, Envelope envelope, Optional<SecretKey> ofCustomer)
            throws ObjectStoreException {
        SecretKey key = ofCustomer.isPresent()
                ? ofCustomer.get()
                : keyService(envelope.holder()).unwrap(envelope.wrappedKey());
        if (key.getEncoded().length != envelope.format().keyBytes()) {
            throw DecryptedBody.tamperedError(name);
        }
        return key;
    }

    private KeyService keyService(Envelope.KeyHolder holder) throws ObjectStoreException {
        boolean vault = holder == Envelope.KeyHolder.VAULT;
        return (vault ? settings.vault() : settings.builtIn()).orElseThrow(() -> new ObjectStoreException.Unavailable(
                vault
                        ? "the object's key is in Vault; set encryption.vault.address on this node"
                        : "this node has no key store",
                Duration.ofMinutes(1)));
    }
}

package io.spillway.cluster.encryption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.SecretKey;

import io.spillway.cluster.api.encryption.Envelope;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.ObjectStoreException;
import org.jspecify.annotations.Nullable;

/** The plaintext of an encrypted object. It offers no file stretches, because the files hold ciphertext. */
final class DecryptedContent implements ObjectContent {
    private final ObjectContent stored;
    private final Envelope envelope;
    private final SecretKey key;
    private final List<Long> sizes;
    private final Supplier<ObjectStoreException.Damaged> tamperedError;
    private ByteRange range;
    private int next;
    private long nextStart;
    private @Nullable DecryptedBody body;

    DecryptedContent(ObjectContent stored, SecretKey key, Envelope envelope,
            Supplier<ObjectStoreException.Damaged> tamperedError) throws ObjectStoreException.Damaged {
        this.tamperedError = tamperedError;
        this.stored = stored;
        this.key = key;
        this.envelope = envelope;
        ObjectStat stat = stored.stat();
        sizes = envelope.bodyLengths(stat.size(), stat.partSizes());
        range = new ByteRange(0, stat.size());
        if (!envelope.nonces().isEmpty() && !(PartNonces.areValid(envelope, sizes.size())
                && sizes.stream().mapToLong(Long::longValue).sum() == stat.size())) {
            throw tamperedError.get();
        }
    }

    @Override
    public ObjectStat stat() {
        return stored.stat();
    }

    @Override
    public Optional<String> target() {
        return stored.target();
    }

    @Override
    public void select(ByteRange wanted) {
        if (wanted.end() > stat().size()) {
            throw new IllegalArgumentException(wanted + " is outside " + stat().ref() + ", which has " + stat().size());
        }
        range = wanted;
        if (wanted.length() > 0) {
            long from = storedBlock(wanted.offset()).offset();
            stored.select(new ByteRange(from, storedBlock(wanted.end() - 1).end() - from));
        }
    }

    /** Where the block with this byte of plaintext is stored. */
    private ByteRange storedBlock(long offset) {
        int index = 0;
        long inBody = offset;
        long before = 0;
        for (; inBody >= sizes.get(index); index++) {
            inBody -= sizes.get(index);
            before += envelope.format().storedLength(sizes.get(index));
        }
        ByteRange block = DecryptedBody.storedRange(envelope.format(), sizes.get(index), new ByteRange(inBody, 1));
        return new ByteRange(before + block.offset(), block.length());
    }

    @Override
    public int read(ByteBuffer target) throws IOException, ObjectStoreException {
        int read = body == null ? -1 : body.read(stored::read, target);
        while (read < 0 && nextStart < range.end()) {
            int index = next++;
            long size = sizes.get(index);
            long from = Math.max(0, range.offset() - nextStart);
            long to = Math.min(size, range.end() - nextStart);
            nextStart += size;
            if (from < to) {
                body = new DecryptedBody(tamperedError, new BodyKey(envelope, key, PartNonces.of(envelope, index)),
                        size,
                        new ByteRange(from, to - from));
                read = body.read(stored::read, target);
            }
        }
        return read;
    }

    @Override
    public void close() {
        stored.close();
    }
}

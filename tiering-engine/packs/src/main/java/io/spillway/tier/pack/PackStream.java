package io.spillway.tier.pack;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

import io.spillway.line.BulkInput;
import org.jspecify.annotations.Nullable;

/** Streams a pack, generating its framing in memory and reading its metachunks on demand. */
final class PackStream extends BulkInput {
    private final Pack pack;
    private long position;
    private InputStream part = InputStream.nullInputStream();
    private long remainingBytes;
    private @Nullable InputStream content;

    PackStream(Pack pack, long offset) {
        this.pack = pack;
        this.position = offset;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        if (length == 0) {
            return 0;
        }
        if (position == pack.length()) {
            return -1;
        }
        if (remainingBytes == 0) {
            enterPart();
        }
        int read = part.read(target, offset, (int) Math.min(length, remainingBytes));
        if (read < 0) {
            throw new PackContentException("the version ended " + remainingBytes + " bytes early", null);
        }
        position += read;
        remainingBytes -= read;
        return read;
    }

    @Override
    public void close() throws IOException {
        if (content != null) {
            content.close();
        }
    }

    private void enterPart() throws IOException {
        PackLayout layout = pack.layout();
        if (position < PackFormat.HEADER_BYTES) {
            serveFromMemory(layout.header(), 0);
        } else if (position >= layout.footerOffset()) {
            serveFromMemory(layout.footer(), layout.footerOffset());
        } else if (position >= layout.indexOffset()) {
            if (content != null && content.read() >= 0) {
                throw new PackContentException("the version has more bytes than its metadata says", null);
            }
            serveFromMemory(layout.index(), layout.indexOffset());
        } else {
            enterEntry(layout.entryAt(position));
        }
    }

    private void enterEntry(int index) throws IOException {
        PackLayout.Entry entry = pack.layout().entries().get(index);
        if (position < entry.dataOffset()) {
            serveFromMemory(IdentityCodec.encode(entry.identity()), entry.offset());
        } else if (position >= entry.tableOffset()) {
            serveFromMemory(pack.tables().tableOf(index), entry.tableOffset());
        } else {
            part = pack.tables().openRecording(index, position - entry.dataOffset(), this::contentAt);
            remainingBytes = entry.tableOffset() - position;
        }
    }

    private void serveFromMemory(byte[] bytes, long startsAt) {
        int skipped = Math.toIntExact(position - startsAt);
        int rest = bytes.length - skipped;
        remainingBytes = rest;
        part = new ByteArrayInputStream(bytes, skipped, rest);
    }

    /** Opens the content only once, because the pack reads its metachunks in sequence. */
    private InputStream contentAt(long offset) throws IOException {
        if (content == null) {
            content = pack.content(offset);
        }
        return content;
    }
}

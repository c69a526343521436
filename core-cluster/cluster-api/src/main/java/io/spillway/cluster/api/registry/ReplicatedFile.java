package io.spillway.cluster.api.registry;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import io.spillway.cluster.api.object.ObjectStoreException;

/**
 * A text file of any size that every node can read, stored as pages of {@link StateStore}. It is replaced atomically,
 * by one writer at a time. A reader that overlaps with a replacement may fail, but the checksum keeps it from ending
 * normally with mixed content.
 */
public record ReplicatedFile(StateStore stateStore, String name) {
    /** Fits a log entry of the small profile. */
    private static final int PAGE_BYTES = 96 << 10;

    public boolean exists() {
        return stateStore.find(name).isPresent();
    }

    public void write(String content) throws IOException {
        write(new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)));
    }

    /** Writes the pages into the slot that is not in use, and then switches to it. */
    public void write(InputStream content) throws IOException {
        String old = stateStore.find(name).orElse("b");
        String slot = old.equals("a") ? "b" : "a";
        try {
            clear(slot);
            var buffer = new ByteArrayOutputStream();
            int pages = 0;
            try (var compressed = new GZIPOutputStream(buffer)) {
                byte[] block = new byte[8192];
                for (int length = content.read(block); length >= 0; length = content.read(block)) {
                    compressed.write(block, 0, length);
                    if (buffer.size() >= PAGE_BYTES) {
                        flush(buffer, page(slot, pages++));
                    }
                }
            }
            flush(buffer, page(slot, pages));
            stateStore.save(name, slot);
            clear(old);
        } catch (ObjectStoreException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Reads the content; if none was ever written, that of a local file. A missing one reads as empty. */
    public BufferedReader readOr(Path local) throws IOException {
        return !exists() && Files.exists(local) ? Files.newBufferedReader(local) : read();
    }

    /** Reads the content a page at a time. A file that was never written reads as empty. */
    public BufferedReader read() throws IOException {
        Optional<String> slot = stateStore.find(name);
        if (slot.isEmpty()) {
            return new BufferedReader(Reader.nullReader());
        }
        Iterator<String> pages = Stream.iterate(0, index -> index + 1).map(index -> stateStore.find(page(slot.get(),
                index)))
                .takeWhile(Optional::isPresent).map(Optional::get).iterator();
        @SuppressWarnings("JdkObsolete") // SequenceInputStream takes nothing else
        var streams = new Enumeration<InputStream>() {
            @Override
            public boolean hasMoreElements() {
                return pages.hasNext();
            }

            @Override
            public InputStream nextElement() {
                return new ByteArrayInputStream(Base64.getDecoder().decode(pages.next()));
            }
        };
        var joined = new SequenceInputStream(streams) {
            @Override
            public void close() {
                // The inherited method would fetch every remaining page.
            }
        };
        return new BufferedReader(new InputStreamReader(new GZIPInputStream(joined), StandardCharsets.UTF_8));
    }

    private void flush(ByteArrayOutputStream buffer, String page) throws ObjectStoreException {
        stateStore.save(page, Base64.getEncoder().encodeToString(buffer.toByteArray()));
        buffer.reset();
    }

    /** Removes the last page first, so that an interruption leaves no gap that would hide pages. */
    private void clear(String slot) throws ObjectStoreException {
        int pages = 0;
        while (stateStore.find(page(slot, pages)).isPresent()) {
            pages++;
        }
        while (pages > 0) {
            stateStore.delete(page(slot, --pages));
        }
    }

    private String page(String slot, int index) {
        return name + "/" + slot + index;
    }
}

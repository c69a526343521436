package io.spillway.appliance.admin.browser;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import io.micronaut.http.exceptions.HttpStatusException;
import io.spillway.line.BulkInput;

/**
 * A ZIP file that is made as it is read. An entry ends only after the next object has been opened, so a failure always
 * leaves a cut entry, which even tools that ignore the directory report.
 */
final class ZipDownload extends BulkInput {
    private final ByteArrayOutputStream writtenBytes = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(writtenBytes);
    private final byte[] block = new byte[64 << 10];
    private final AtomicBoolean closed = new AtomicBoolean();
    private final String prefix;
    private final Iterator<String> keys;
    private final Function<String, HttpResponse<InputStream>> objectFetcher;
    private final Runnable onClose;
    private volatile InputStream content = InputStream.nullInputStream();
    private InputStream ready = InputStream.nullInputStream();
    private boolean finished;

    /** Opens the first object, so that its refusal can still be the response. */
    ZipDownload(String prefix, Iterator<String> keys, Function<String, HttpResponse<InputStream>> objectFetcher,
            Runnable onClose) throws IOException {
        this.prefix = prefix;
        this.keys = keys;
        this.objectFetcher = objectFetcher;
        this.onClose = onClose;
        zip.setLevel(Deflater.NO_COMPRESSION);
        openNext();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            while (ready.available() == 0 && !finished) {
                advance();
                ready = new ByteArrayInputStream(writtenBytes.toByteArray());
                writtenBytes.reset();
            }
            return ready.read(into, offset, length);
        } catch (IOException | HttpStatusException e) {
            close();
            throw new IOException("a ZIP download was aborted: " + e.getMessage(), e);
        }
    }

    private void advance() throws IOException {
        int count = content.read(block);
        if (closed.get()) {
            throw new IOException("its client has gone");
        } else if (count >= 0) {
            zip.write(block, 0, count);
        } else if (keys.hasNext()) {
            openNext();
        } else {
            zip.close();
            finished = true;
            close();
        }
    }

    private void openNext() throws IOException {
        content.close();
        String key = keys.next();
        HttpResponse<InputStream> object = objectFetcher.apply(key);
        content = object.body();
        if (closed.get()) {
            content.close();
        }
        String name = key.substring(prefix.length());
        boolean isFolder = name.endsWith("/") && object.headers().firstValueAsLong("content-length").orElse(-1) == 0;
        var entry = new ZipEntry(
                isFolder ? escapeEntryName(name.substring(0, name.length() - 1)) + "/" : escapeEntryName(name));
        object.headers().firstValue("last-modified").ifPresent(time -> entry
                .setLastModifiedTime(FileTime.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(time, Instant::from))));
        zip.putNextEntry(entry);
    }

    /** Keys are not paths: unpacking must stay inside its folder. */
    private static String escapeEntryName(String name) {
        return Stream.of(name.split("/", -1))
                .map(part -> part.matches("[. ]*") ? "%2F" + part.replace(".", "%2E") : part)
                .collect(Collectors.joining("/")).replace("\\", "%5C").replace("\0", "%00")
                .replaceFirst("^(.):", "$1%3A");
    }

    @Override
    public void close() throws IOException {
        if (!closed.getAndSet(true)) {
            onClose.run();
        }
        content.close();
    }
}

package io.spillway.transfer.folder;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;

import io.spillway.cluster.api.object.Checksum.ChecksumAlgorithm;
import io.spillway.cluster.api.object.ObjectSource;
import io.spillway.line.pace.Throttle;
import io.spillway.transfer.PartsDigest;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * The bytes of a file, link or folder as the body of a write. The last read fails if the file has changed since it was
 * listed.
 */
public abstract class SourceFile implements ObjectSource, Closeable {
    public static final int MIN_HOLE_BYTES = 4096;
    private static final int BLOCK = 256 << 10;

    private final long length;

    /** The file is not the one that was listed, or somebody is writing to it. */
    public static final class Changed extends IOException {
        public Changed() {
            super("it changed while it was read");
        }
    }

    protected SourceFile(long length) {
        this.length = length;
    }

    /** @param path without symbolic links above its last element */
    static SourceFile open(Path path, FileStatus listed) throws IOException {
        if (listed.type() == FileStatus.FILE) {
            return Regular.open(path, listed);
        }
        ByteBuffer bytes = ByteBuffer.wrap(listed.type() == FileStatus.LINK ? Posix.readLink(path) : new byte[0]);
        return new SourceFile(bytes.remaining()) {
            @Override
            public int read(ByteBuffer target) {
                return bytes.hasRemaining() ? drain(bytes, target) : -1;
            }

            @Override
            protected void skipTo(long offset) {
                bytes.position(Math.toIntExact(offset));
            }

            @Override
            protected SortedMap<String, String> readAttributes() throws IOException {
                return new Xattrs(path).readAll(listed);
            }

            @Override
            Map<String, String> metadata() {
                return listed.type() == FileStatus.LINK ? FileMetadata.writeLinkTarget(bytes.array()) : Map.of();
            }

            @Override
            public void close() {}
        };
    }

    /** Moves as many bytes as fit, and returns their number. */
    protected static int drain(ByteBuffer bytes, ByteBuffer target) {
        int count = Math.min(bytes.remaining(), target.remaining());
        target.put(bytes.slice(bytes.position(), count));
        bytes.position(bytes.position() + count);
        return count;
    }

    public static String etag(Path path, FileStatus listed, List<Long> partSizes, Throttle throttle)
            throws IOException {
        try (SourceFile file = open(path, listed)) {
            return file.computeEtag(partSizes, throttle);
        }
    }

    /** Reads the file to compute the ETag that it would have with these parts. */
    public String computeEtag(List<Long> partSizes, Throttle throttle) throws IOException {
        PartsDigest digest = new PartsDigest(ChecksumAlgorithm.MD5, partSizes);
        ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(length, 1, BLOCK));
        while (read(buffer.clear()) >= 0) {
            throttle.throttleAndCount(buffer.position());
            digest.update(buffer.array(), buffer.position());
        }
        return digest.etag();
    }

    /** Reads the attributes of the very file that has these bytes. */
    protected abstract SortedMap<String, String> readAttributes() throws IOException;

    /** Sets the offset of the first read, and fails if the file has changed since it was listed. */
    protected abstract void skipTo(long offset) throws IOException;

    boolean isSparse() throws IOException {
        return false;
    }

    /** The user metadata that derives from these bytes. */
    Map<String, String> metadata() {
        return Map.of();
    }

    @Override
    public OptionalLong length() {
        return OptionalLong.of(length);
    }

    @Override
    public Map<ChecksumAlgorithm, byte[]> expectedChecksums() {
        return Map.of();
    }

    private static final class Regular extends SourceFile {
        private static final MethodHandle LSEEK = Libc.function("lseek",
                FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));
        private static final int SEEK_SET = 0;

        private final Path path;
        private final FileStatus listed;
        private final int descriptor;
        /** Leads to the open file, whatever happens to its name. */
        private final Path opened;
        private long left;

        private Regular(Path path, FileStatus listed, int descriptor) {
            super(listed.size());
            this.path = path;
            this.listed = listed;
            this.descriptor = descriptor;
            this.opened = Posix.handle(descriptor);
            this.left = listed.size();
        }

        static Regular open(Path path, FileStatus listed) throws IOException {
            Regular file = new Regular(path, listed, Posix.open(path));
            try {
                // A user of the share may have replaced the file, or a folder above it, by a link that leads elsewhere.
                if (!Files.readSymbolicLink(file.opened).equals(path)) {
                    throw new Changed();
                }
                if (file.left == 0) {
                    file.requireUnchanged();
                }
                return file;
            } catch (IOException e) {
                file.close();
                throw e;
            }
        }

        @Override
        public int read(ByteBuffer target) throws IOException {
            if (left == 0) {
                return -1;
            }
            int read = Posix.read(descriptor, path, target);
            left -= read;
            if (read == 0 || left < 0) {
                throw new Changed();
            }
            if (left == 0) {
                requireUnchanged();
            }
            return read;
        }

        @Override
        protected SortedMap<String, String> readAttributes() throws IOException {
            return new Xattrs(opened).readAll(listed);
        }

        @Override
        protected void skipTo(long offset) throws IOException {
            requireUnchanged();
            try (Arena arena = Arena.ofConfined()) {
                Libc.call(arena, path, state -> (long) LSEEK.invokeExact(state, descriptor, offset, SEEK_SET));
            }
            left = listed.size() - offset;
        }

        @Override
        boolean isSparse() throws IOException {
            return listed.size() >= MIN_HOLE_BYTES && Posix.isSparse(descriptor, path, listed.size());
        }

        private void requireUnchanged() throws IOException {
            if (!listed.isUnchanged(FileStatus.read(opened))) {
                throw new Changed();
            }
        }

        @Override
        public void close() throws IOException {
            Posix.close(descriptor, path);
        }
    }
}

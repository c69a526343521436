package io.spillway.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * What the disk itself allows: each object is written to a temporary name, forced, renamed, and its folder forced, as
 * anything must that wants to have it after a power cut. Every client has a folder of its own.
 */
record DiskBaseline(Path folder) {
    Load.Client writes(Body body) throws IOException {
        return client((number, file) -> {
            long done = 0;
            while (done < body.size()) {
                ByteBuffer piece = body.piece(number, done);
                done += piece.remaining();
                while (piece.hasRemaining()) {
                    file.write(piece);
                }
            }
        });
    }

    /**
     * Copies files in the kernel, as {@code cp} does, with one fsync each and no rename. Repair needs no more on ext4
     * and XFS.
     */
    Load.Client copies(List<Path> files) throws IOException {
        return inOwnFolder((own, number) -> writeAndSync(own.resolve(String.valueOf(number)), number, (_, file) -> {
            try (FileChannel from = FileChannel.open(files.get(Math.toIntExact(number)))) {
                long done = 0;
                while (done < from.size()) {
                    done += from.transferTo(done, from.size() - done, file);
                }
            }
        }));
    }

    /** Concatenates groups of {@code each} files, and deletes the originals. */
    Load.Client packs(List<Path> files, int each) throws IOException {
        return client((number, file) -> {
            int first = Math.toIntExact(number) * each;
            List<Path> some = files.subList(first, Math.min(first + each, files.size()));
            for (Path one : some) {
                for (ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(one)); bytes.hasRemaining();) {
                    file.write(bytes);
                }
            }
            for (Path one : some) {
                Files.delete(one);
            }
        });
    }

    private interface Content {
        void write(long number, FileChannel file) throws IOException;
    }

    private interface Writing {
        /** Returns the number of bytes written. */
        long writeInto(Path own, long number) throws IOException;
    }

    private Load.Client client(Content content) throws IOException {
        return inOwnFolder((own, number) -> {
            Path temporary = own.resolve(number + ".part");
            long length = writeAndSync(temporary, number, content);
            Files.move(temporary, own.resolve(String.valueOf(number)), StandardCopyOption.ATOMIC_MOVE);
            try (FileChannel directory = FileChannel.open(own, StandardOpenOption.READ)) {
                directory.force(true);
            }
            return length;
        });
    }

    private Load.Client inOwnFolder(Writing writing) throws IOException {
        Path own = Files.createTempDirectory(folder, "client-");
        return new Load.Client() {
            @Override
            public long run(long number) throws IOException {
                return writing.writeInto(own, number);
            }

            @Override
            public void close() {}
        };
    }

    private static long writeAndSync(Path path, long number, Content content) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            content.write(number, file);
            file.force(true);
            return file.position();
        }
    }
}

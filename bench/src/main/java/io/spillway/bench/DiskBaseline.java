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

    /** The system copies them itself, as for {@code cp}. */
    Load.Client copies(List<Path> files) throws IOException {
        return client((number, file) -> {
            try (FileChannel from = FileChannel.open(files.get(Math.toIntExact(number)))) {
                long done = 0;
                while (done < from.size()) {
                    done += from.transferTo(done, from.size() - done, file);
                }
            }
        });
    }

    /** Writes so many files into one, and removes them. */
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

    private Load.Client client(Content content) throws IOException {
        Path own = Files.createTempDirectory(folder, "client-");
        return new Load.Client() {
            @Override
            public long run(long number) throws IOException {
                return write(own, number, content);
            }

            @Override
            public void close() {}
        };
    }

    private static long write(Path own, long number, Content content) throws IOException {
        Path temporary = own.resolve(number + ".part");
        long length;
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE)) {
            content.write(number, file);
            length = file.position();
            file.force(true);
        }
        Files.move(temporary, own.resolve(String.valueOf(number)), StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel directory = FileChannel.open(own, StandardOpenOption.READ)) {
            directory.force(true);
        }
        return length;
    }
}

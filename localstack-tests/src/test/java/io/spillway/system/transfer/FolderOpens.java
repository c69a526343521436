package io.spillway.system.transfer;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

import static org.assertj.core.api.Assertions.assertThat;

/** Asks the kernel which entries of a folder any process opens. Java's watch service does not report that. */
final class FolderOpens implements AutoCloseable {
    /** It also watches for closes, because the kernel merges equal events that follow each other. */
    private static final String WATCH = """
            import ctypes, os, struct, sys
            IN_CLOSE_NOWRITE, IN_OPEN = 0x10, 0x20
            libc = ctypes.CDLL(None)
            watch = libc.inotify_init1(os.O_NONBLOCK)
            assert libc.inotify_add_watch(watch, b".", IN_OPEN | IN_CLOSE_NOWRITE) >= 0
            print("watching", flush=True)
            sys.stdin.read()
            events = os.read(watch, 1 << 20)
            while events:
                _, mask, _, length = struct.unpack("iIII", events[:16])
                if mask & IN_OPEN:
                    print(events[16:16 + length].rstrip(bytes(1)).decode())
                events = events[16 + length:]
            """;

    private final Process watcher;
    private final BufferedReader output;

    FolderOpens(Path folder) throws IOException {
        watcher = new ProcessBuilder("python3", "-c", WATCH).directory(folder.toFile()).redirectErrorStream(true)
                .start();
        output = watcher.inputReader(StandardCharsets.UTF_8);
        assertThat(output.readLine()).isEqualTo("watching");
    }

    /** Returns a name for each open so far. The folder itself has the empty name. */
    List<String> finish() throws IOException {
        watcher.getOutputStream().close();
        return output.lines().toList();
    }

    @Override
    public void close() {
        watcher.destroy();
    }
}

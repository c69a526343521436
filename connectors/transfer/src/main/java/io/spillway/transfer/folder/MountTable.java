package io.spillway.transfer.folder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The kernel's table of mounts. Reading it never waits for a server. */
public record MountTable(String text) {
    public static boolean isSmb(String fileSystem) {
        return fileSystem.matches("cifs|smb.*");
    }

    public static MountTable read() {
        try {
            return new MountTable(FileNames.escape(Files.readAllBytes(Path.of("/proc/self/mounts"))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the type of the file system that holds a folder. Of several mounts at one path, as autofs and systemd make
     * them, Java's {@code FileStore} names the hidden one.
     */
    public static String readFileSystem(Path folder) throws IOException {
        String type = read().findMount(FileNames.text(folder.toRealPath())).get(2);
        return type.isEmpty() ? Files.getFileStore(folder).type() : type;
    }

    /** Returns the fields of the innermost mount that holds the folder. A later mount hides an earlier one. */
    public List<String> findMount(String folder) {
        String escaped = folder.replace("\\", "\\134").replace(" ", "\\040").replace("\t", "\\011") + "/";
        return text.lines().map(line -> List.of(line.split(" ", -1)))
                .filter(mount -> mount.size() > 3
                        && (mount.get(1).equals("/") || escaped.startsWith(mount.get(1) + "/")))
                .reduce(List.of("", "", "", ""),
                        (best, next) -> next.get(1).length() < best.get(1).length() ? best : next);
    }

    /** Returns the version of NFS, such as 3 or 4.2, with which the kernel has mounted a folder. */
    public Optional<String> findNfsVersion(String folder) {
        List<String> mount = findMount(folder);
        return Stream.of(mount.get(3).split(","))
                .filter(option -> mount.get(2).startsWith("nfs") && option.startsWith("vers=")).findFirst()
                .map(option -> option.substring("vers=".length()));
    }

    /** Returns the {@code smb://} address of a folder that the kernel has mounted over SMB. */
    public Optional<String> findSmbAddress(String folder) {
        List<String> mount = findMount(folder).stream()
                .map(field -> field.replace("\\040", " ").replace("\\011", "\t").replace("\\134", "\\")).toList();
        String[] source = mount.get(0).replace('\\', '/').replaceAll("^/+|/+$", "").split("/", 2);
        if (source.length < 2 || !isSmb(mount.get(2))) {
            return Optional.empty();
        }
        String port = Stream.of(mount.get(3).split(",")).filter(option -> option.startsWith("port="))
                .filter(option -> !option.equals("port=445")).findFirst()
                .map(option -> option.replace("port=", ":")).orElse("");
        return Optional.of("smb://" + source[0] + port + "/" + source[1] + folder.substring(mount.get(1).length()));
    }
}

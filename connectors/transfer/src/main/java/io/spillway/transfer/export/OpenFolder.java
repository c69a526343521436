package io.spillway.transfer.export;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import io.spillway.transfer.folder.FileNames;
import io.spillway.transfer.folder.Posix;

/**
* A folder that was reached without a symbolic link.
*
* @param handle leads to the open folder, whatever happens to its name
*/
record OpenFolder(Path path, int descriptor, Path handle, Object device) implements Closeable {
    static final class LinkException extends IOException {
        LinkException() {
            super("its folder was replaced by a symbolic link");
        }
    }

    static OpenFolder open(Path path) throws IOException {
        int descriptor = Posix.open(path.resolve("."));
        try {
            Path handle = Posix.handle(descriptor);
            // A share that ignores case may spell the folder differently.
            Path real = Files.readSymbolicLink(handle);
            if (!real.equals(path) && !FileNames.text(real).equalsIgnoreCase(FileNames.text(path))) {
                throw new LinkException();
            }
            return new OpenFolder(path, descriptor, handle, Files.getAttribute(handle, "unix:dev"));
        } catch (IOException e) {
            Posix.close(descriptor, path);
            throw e;
        }
    }

    /** Creates a folder in this one that only its owner can enter. */
    void createPrivate(String name) throws IOException {
        Files.createDirectory(handle.resolve(name),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Renames an entry of this folder, or throws a {@code FileAlreadyExistsException}. */
    void renameWithoutReplacing(String name, Path destination) throws IOException {
        Path from = handle.resolve(name);
        Path to = handle.resolve(destination.getFileName());
        if (Posix.renameWithoutReplacing(from, to)) {
            return;
        }
        if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
            // This checks the name first, and in a race a folder can replace only an empty folder.
            Files.move(from, to);
        } else {
            Files.createLink(to, from);
            Files.delete(from);
        }
    }

    @Override
    public void close() throws IOException {
        Posix.close(descriptor, path);
    }
}

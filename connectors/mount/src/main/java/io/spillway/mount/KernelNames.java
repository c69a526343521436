package io.spillway.mount;

import io.spillway.mount.s3.Errno;
import io.spillway.mount.s3.ErrnoException;
import io.spillway.mount.tree.Tree;
import io.spillway.transfer.folder.FileNames;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
/**
 * Converts between the kernel's names and keys. jfuse decodes names as UTF-8, which loses invalid bytes. So libfuse's
 * iconv module reads them as ISO 8859-1 first, and each character that arrives here stands for one byte.
 */
final class KernelNames {
    static final String MOUNT_OPTIONS = "modules=iconv,from_code=UTF-8,to_code=ISO-8859-1";

    private KernelNames() {}

    static String key(Tree tree, String path) throws ErrnoException {
        String key = tree.key(FileNames.isAscii(path) ? path : FileNames.escape(path.getBytes(ISO_8859_1)));
        // One byte stays free for the slash of a folder's marker.
        if (Tree.name(path).length() > Tree.MAX_NAME_BYTES || key.getBytes(UTF_8).length >= Tree.MAX_KEY_BYTES) {
            throw new ErrnoException(Errno.ENAMETOOLONG);
        }
        return key;
    }

    static String name(String key) {
        String name = Tree.name(key);
        return FileNames.isAscii(name) ? name : new String(FileNames.unescape(name), ISO_8859_1);
    }
}

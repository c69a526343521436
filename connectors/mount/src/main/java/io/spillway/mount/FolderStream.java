package io.spillway.mount;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.spillway.mount.file.OpenFile;
import io.spillway.mount.file.OpenFiles;
import io.spillway.mount.s3.Bucket;
import io.spillway.mount.tree.Inode;
import io.spillway.mount.tree.Tree;
import org.cryptomator.jfuse.api.DirFiller;
/** An open folder. It holds one page of the listing, and hands the kernel the attributes with each name. */
final class FolderStream {
    private final Tree tree;
    private final OpenFiles files;
    private String folder = "";
    private Set<String> unstored = Set.of();
    private List<String> keys = List.of();
    /** The position of the first of {@link #keys} in the folder. */
    private long first;
    private String next = "";

    FolderStream(Tree tree, OpenFiles files) {
        this.tree = tree;
        this.files = files;
    }

    /** One call stays within one page, because the kernel may ask again for entries that it has been given. */
    synchronized void read(String key, long offset, DirFiller filler) throws IOException {
        if (offset == 0 || offset < first || keys.isEmpty() || !key.equals(folder)) {
            unstored = files.unstored(key);
            load(key, "", Stream.concat(Stream.of(".", ".."), unstored.stream()));
            folder = key;
            first = 0;
        }
        while (offset >= first + keys.size() && !next.isEmpty()) {
            int passed = keys.size();
            load(key, next, Stream.empty());
            first += passed;
        }
        for (long at = offset; at < first + keys.size(); at++) {
            String child = keys.get((int) (at - first));
            Optional<Inode> inode = files.find(child).map(OpenFile::inode).or(() -> tree.cached(child));
            if (filler.fill(KernelNames.name(child), stat -> inode.ifPresent(known -> Libfuse.fill(stat, known)),
                    at + 1,
                    inode.isPresent() ? DirFiller.FUSE_FILL_DIR_PLUS : 0) != 0) {
                return;
            }
        }
    }

    private void load(String key, String token, Stream<String> leading) throws IOException {
        Bucket.Page<String> page = tree.list(key, token);
        keys = Stream.concat(leading, page.items().stream().filter(child -> !unstored.contains(child)))
                .filter(child -> files.find(child).filter(OpenFile::isUnlinked).isEmpty()).toList();
        next = page.next();
    }
}

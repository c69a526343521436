package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.spillway.share.server.LocalShare;
import io.spillway.share.server.Share;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferRequest;
import io.spillway.transfer.folder.AllowedFolders;

/** Opens folders of tests as shares. */
final class Shares {
    private Shares() {}

    static LocalShare at(Path root) throws IOException {
        try {
            return LocalShare.open(new TransferRequest.Folder(root.toString(), AllowedFolders.inode(root), true),
                    new AllowedFolders("import.folders", List::of, List::of));
        } catch (TransferException e) {
            throw new IOException(e);
        }
    }

    static Share on(String fileSystem, Path root) throws IOException {
        LocalShare real = at(root);
        return new LocalShare(real.folder(), real.allowed(), real.tree(), fileSystem, real.service());
    }
}

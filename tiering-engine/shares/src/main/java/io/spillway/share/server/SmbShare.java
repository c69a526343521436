package io.spillway.share.server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

import io.spillway.line.pace.Throttle;
import io.spillway.share.smb.SmbTree;
import io.spillway.transfer.bucket.Bucket;
import io.spillway.transfer.export.TreeWriter;

/** A folder on a server to which the service speaks SMB itself. */
record SmbShare(SmbTree tree) implements Share {
    @Override
    public String address() {
        return tree.address().toString();
    }

    @Override
    public ShareFolder openRoot() {
        return new SmbFolder(tree, "");
    }

    @Override
    public TreeWriter newWriter(Bucket bucket, TreeWriter.FolderObjects folders, String source, Throttle throttle,
            InstantSource clock) {
        return new SmbTreeWriter(tree, folders, throttle, clock);
    }

    @Override
    public long readFreeBytes() throws IOException {
        return tree.writer().readFreeBytes();
    }

    @Override
    public String fileSystem() {
        return "SMB";
    }

    @Override
    public Optional<Privileges> localPrivileges() {
        return Optional.empty();
    }
}

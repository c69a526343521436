package io.spillway.transfer.folder;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.transfer.Tally;
import io.spillway.transfer.Transfer;
import io.spillway.transfer.TransferException;

/** A folder that gets an object only if it has an ACL or extended attributes, or had some at an earlier import. */
record OptionalFolder(ImportedFile folder) implements Transfer.Item {
    @Override
    public String name() {
        return folder.name();
    }

    void addTo(KeptWalk.Part walk) {
        if (folder.comparison().hasOrHadXattrs()) {
            folder.addTo(walk);
        }
    }

    @Override
    public void plan(Tally tally) throws ObjectStoreException {
        if (folder.comparison().hasOrHadXattrs()) {
            folder.plan(tally);
        }
    }

    @Override
    public void copy(Tally tally) throws TransferException, ObjectStoreException {
        if (folder.comparison().hasOrHadXattrs()) {
            folder.copy(tally);
        }
    }

    @Override
    public void compare(Tally tally) throws TransferException, ObjectStoreException {
        if (folder.comparison().hasOrHadXattrs()) {
            folder.compare(tally);
        }
    }
}

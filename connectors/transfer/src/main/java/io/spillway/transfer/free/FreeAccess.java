package io.spillway.transfer.free;

import java.nio.file.Path;
import java.util.OptionalLong;

import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.folder.AllowedFolders;
import io.spillway.transfer.smb.SmbShares;

/**
 * What jobs may reach on this node.
 *
 * @param readable the folders of imports, in which a job may plan and list
 * @param writable the folders from which an operator has allowed files to be removed
 * @param smb the shares on SMB servers, whose credentials decide what a job may do there
 */
public record FreeAccess(AllowedFolders readable, AllowedFolders writable, SmbShares smb) {
    /** Resolves the folder of a request, as {@link AllowedFolders#admit} does. */
    public Folder admit(String path, OptionalLong grant) throws Refused {
        try {
            return writable.admit(path, OptionalLong.empty());
        } catch (Refused _) {
            return readable.admit(path, grant);
        }
    }

    Path openForReading(Folder folder) throws TransferException {
        try {
            return openForWriting(folder);
        } catch (Refused _) {
            return readable.open(folder);
        }
    }

    /** The grant of a local command does not count here, so that no single command can remove files. */
    Path openForWriting(Folder folder) throws TransferException {
        return writable.open(new Folder(folder.path(), folder.inode(), false));
    }

    public boolean mayWrite(Folder folder) {
        if (folder.isOnSmb()) {
            return true;
        }
        try {
            var _ = writable.admit(folder.path(), OptionalLong.empty());
            return true;
        } catch (Refused _) {
            return false;
        }
    }
}

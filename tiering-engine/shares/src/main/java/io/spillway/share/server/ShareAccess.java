package io.spillway.share.server;

import java.util.OptionalLong;
import java.util.stream.Stream;

import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.share.smb.SmbAddress;
import io.spillway.share.smb.SmbShares;
import io.spillway.transfer.TransferException;
import io.spillway.transfer.TransferException.Refused;
import io.spillway.transfer.TransferRequest.Folder;
import io.spillway.transfer.folder.AllowedFolders;

/**
 * What jobs may reach on this node.
 *
 * @param readable the folders of imports, in which a job may plan and list
 * @param writable the folders from which an operator has allowed files to be removed
 * @param exports the folders of exports, to which files may return
 * @param smb the shares on SMB servers, whose credentials decide what a job may do there
 */
public record ShareAccess(AllowedFolders readable, AllowedFolders writable, AllowedFolders exports, SmbShares smb) {
    /** Resolves the folder of a request, as {@link AllowedFolders#admit} does. */
    public Folder admit(String path, OptionalLong grant) throws Refused {
        try {
            return writable.admit(path, OptionalLong.empty());
        } catch (Refused _) {
            return readable.admit(path, grant);
        }
    }

    /** Files may also return to any folder from which they may be removed. */
    public AllowedFolders putBackDestinations() {
        return new AllowedFolders(exports.setting(),
                () -> Stream.concat(exports.roots().get().stream(), writable.roots().get().stream()).toList(),
                exports.own());
    }

    /** @param allowed decides on a folder of this machine */
    public Share open(NamespaceName namespace, Folder folder, AllowedFolders allowed) throws TransferException {
        return folder.isOnSmb() ? new SmbShare(smb.open(namespace, folder.path())) : LocalShare.open(folder, allowed);
    }

    /** Opens a share to which files may return, by the address that the ledger has. */
    public Share openRecorded(NamespaceName namespace, String address) throws TransferException {
        return SmbAddress.isAddress(address)
                ? new SmbShare(smb.open(namespace, address))
                : LocalShare.open(putBackDestinations().admit(address, OptionalLong.empty()), putBackDestinations());
    }

    public Share openForReading(NamespaceName namespace, Folder folder) throws TransferException {
        return mayWrite(folder) ? openForRemoving(namespace, folder) : open(namespace, folder, readable);
    }

    /** The grant of a local command does not count here, so that no single command can remove files. */
    public Share openForRemoving(NamespaceName namespace, Folder folder) throws TransferException {
        return open(namespace, new Folder(folder.path(), folder.inode(), false), writable);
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

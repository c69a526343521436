package io.spillway.appliance.command;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.cluster.api.text.TextFile;
import io.spillway.share.smb.SmbAddress;
import io.spillway.share.smb.SmbCredentials;
import io.spillway.transfer.TransferException;
import picocli.CommandLine.Option;

/** The option of the commands that take an {@code smb://} address. */
final class SmbOptions {
    @Option(names = "--credentials", paramLabel = "FILE",
            description = "For an smb:// address: a file with the lines username=, password= and domain=, as for"
                    + " smbclient or mount.cifs.")
    private Optional<Path> file = Optional.empty();

    /** Returns empty for a folder of this machine. */
    Optional<SmbAddress> parseAddress(String share) throws RefusedException {
        try {
            if (SmbAddress.isAddress(share)) {
                return Optional.of(SmbAddress.parse(share));
            }
        } catch (TransferException.Refused e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
        if (file.isPresent()) {
            throw new RefusedException(
                    "--credentials is for an address that begins with smb://; leave it out for a folder");
        }
        return Optional.empty();
    }

    Optional<SmbCredentials> readCredentials() throws RefusedException {
        try {
            return file.isEmpty()
                    ? Optional.empty()
                    : Optional.of(SmbCredentials.parse(TextFile.read(file.get(), "credentials file")));
        } catch (TextFile.UnreadableException | TransferException.Refused e) {
            throw new RefusedException(String.valueOf(e.getMessage()));
        }
    }

    /** Names a share in a request if it is on an SMB server, and returns whether it is. */
    boolean nameShare(Map<String, Object> request, String field, String share) throws RefusedException {
        Optional<SmbAddress> address = parseAddress(share);
        address.ifPresent(found -> request.put(field, found.toString()));
        readCredentials().ifPresent(credentials -> request.put("credentials", credentials.toFields()));
        return address.isPresent();
    }
}

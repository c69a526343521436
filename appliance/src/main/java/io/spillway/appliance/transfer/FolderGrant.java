package io.spillway.appliance.transfer;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * The evidence that a request comes from a local command line. It is sealed with the content of master.key, which only
 * the appliance's user and root can read, so its holder gains no access through the appliance. Every node has that key,
 * so the leader can verify it.
 */
public final class FolderGrant {
    private static final Duration LIFETIME = Duration.ofMinutes(15);

    private FolderGrant() {}

    /** @param inode of the folder as the command line sees it */
    public static String issue(MasterSeal seal, String folder, long inode, Instant now) {
        return seal.seal(inode + " " + now.plus(LIFETIME), purpose(folder));
    }

    /** The inode that a valid grant for this folder names. */
    static OptionalLong verify(MasterSeal seal, String grant, String folder, Instant now) {
        return seal.open(grant, purpose(folder)).map(text -> text.split(" ", -1))
                .filter(words -> now.isBefore(Instant.parse(words[1])))
                .map(words -> OptionalLong.of(Long.parseLong(words[0]))).orElse(OptionalLong.empty());
    }

    private static String purpose(String folder) {
        return "the grant of folder " + folder;
    }
}

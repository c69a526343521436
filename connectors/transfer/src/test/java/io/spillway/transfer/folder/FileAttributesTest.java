package io.spillway.transfer.folder;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class FileAttributesTest {
    private static final ObjectKey KEY = new ObjectKey("a");

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static ObjectStat importFile(FileStatus status, FileAttributes attributes, ObjectKey key) {
        var stored = new ObjectStat.ObjectAttributes(Map.of(), FileMetadata.write(attributes.narrow(status)))
                .withSystem(ImportedAttributes.NAME, Optional.of(attributes.encode("", TopFolder.UNKNOWN, false)));
        return objectWith(stored, key);
    }

    private static ObjectStat objectWith(ObjectStat.ObjectAttributes stored, ObjectKey key) {
        return new ObjectStat(ObjectRef.current(new ContainerName("files"), key).atVersion(VersionId.NULL),
                Optional.empty(), 0, "", Instant.EPOCH, stored, Tags.NONE, List.of(), new StoragePolicyName("SINGLE"),
                ObjectStat.STANDARD, List.of(), ObjectLock.NONE);
    }

    @ParameterizedTest
    @CsvSource({"660, 6, 0, 6, 600", "664, 6, 4, 6, 644", "644, 0, 4, 4, 600", "644, 4, 4, 0, 640",
            "646, 6, 6, 6, 644"})
    void aModeWithoutItsPosixAclGivesNobodyMore(String mode, int namedUser, int group, int namedGroup,
            String expected) {
        ByteBuffer acl = ByteBuffer.allocate(28).order(ByteOrder.LITTLE_ENDIAN).putInt(2);
        Map.of(2, namedUser, 4, group, 8, namedGroup)
                .forEach((tag, bits) -> acl.putShort(tag.shortValue()).putShort(bits.shortValue()).putInt(1));

        assertThat(Integer
                .toOctalString(FileAcls.narrow(Integer.parseInt(mode, 8), Map.of(FileAcls.POSIX, base64(acl.array())))))
                .isEqualTo(expected);
    }

    @Test
    void otherAclsLeaveOnlyTheOwnerUnlessTheyRepeatTheMode() {
        String deniesUser1000 = base64(HexFormat.of().parseHex("000000010000000100000000000000010000000431303030"));

        assertThat(FileAcls.narrow(0644, Map.of(FileAcls.NFS4, FileAcls.NFS4_OWNER_ONLY))).isEqualTo(0644);
        assertThat(FileAcls.narrow(0644, Map.of(FileAcls.NFS4, deniesUser1000))).isEqualTo(0600);
        assertThat(FileAcls.narrow(0644, Map.of(FileAcls.NFS4, deniesUser1000.substring(0, 12)))).isEqualTo(0600);
        assertThat(FileAcls.narrow(0755, Map.of(FileAcls.SMB, "AQAE"))).isEqualTo(0700);
    }

    @Test
    void anSmbDescriptorIsNarrowedToItsOwner() throws Exception {
        String owner = "010100000000000512000000";
        String open = base64(HexFormat.of().parseHex("0100008014000000" + "00".repeat(12) + owner));

        assertThat(HexFormat.of().formatHex(Base64.getDecoder().decode(FileAcls.toSmbOwnerOnly(open))))
                .isEqualTo("01000490" + "00".repeat(12) + "14000000" + "02001c0001000000" + "00001400ff011f00" + owner);
        assertThatThrownBy(() -> FileAcls.toSmbOwnerOnly(open.substring(0, 40))).hasMessageContaining("malformed");
    }

    @Test
    void anAclThatIsTooLargeIsOmittedAndStillNarrowsTheMode() {
        var status = new FileStatus(0100666, 1, 1, 0, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH);
        var attributes = FileAttributes.of(status,
                new TreeMap<>(Map.of(FileAcls.SMB, base64(new byte[20_000]), "user.a", "")), KEY);
        ObjectStat object = importFile(status, attributes, KEY);

        assertThat(object.attributes().metadata()).containsEntry("mode", "100600");
        assertThat(FileAttributes.storedIn(object).orElseThrow().fields()).containsAllEntriesOf(attributes.fields());
        assertThat(attributes.omitsAcls()).isTrue();
        assertThat(attributes.xattrs()).containsOnlyKeys("user.a");
    }

    @Test
    void theReadOfAComparisonDoesNotMakeAFileWarmButALaterOneDoes() {
        var cold = new FileStatus(0100644, 1, 1, 1, Instant.EPOCH, Instant.ofEpochSecond(5, 7),
                Instant.ofEpochSecond(9));
        FileStatus compared = cold.withAccessTime(Instant.ofEpochSecond(100));
        FileStatus read = cold.withAccessTime(Instant.ofEpochSecond(101));
        ObjectStat object = objectWith(ObjectStat.ObjectAttributes.NONE.withSystem(ImportedAttributes.CHANGE_TIME,
                Optional.of(ChangeTimes.format(cold, compared))), KEY);

        assertThat(ChangeTimes.hasMoved(compared, object)).isFalse();
        assertThat(ChangeTimes.hasMoved(new FileStatus(0100644, 1, 1, 1, cold.modified(), cold.accessed(),
                cold.changed(), 1, 0, /* inode= */ 2), object)).as("another file with the same times").isTrue();
        assertThat(ChangeTimes.beforeOwnRead(compared, object)).isEqualTo(cold);
        assertThat(ChangeTimes.beforeOwnRead(read, object)).isEqualTo(read);
    }

    @Test
    void whatAFileGainsAfterItsImportIsNotKept(@TempDir Path share) throws Exception {
        Path file = Files.setAttribute(Files.createFile(share.resolve("a")), "unix:mode", 04755);
        var attributes = FileAttributes.read(file, FileStatus.of(file), KEY);
        ObjectStat object = importFile(FileStatus.of(file), attributes, KEY);
        Path moved = Files.move(file, share.resolve("moved"));
        FileStatus status = FileStatus.of(moved);

        assertThat(FileAttributes.findUnkept(new LocalTree(moved, Set.of()), "", status, object)).isEmpty();
        assertThat(FileAttributes.findUnkept(new LocalTree(moved, Set.of()), "", status,
                importFile(status, attributes, new ObjectKey("copy"))))
                .contains("mode");
        Files.createLink(file, moved);
        assertThat(FileAttributes.findUnkept(new LocalTree(moved, Set.of()), "", FileStatus.of(moved), object))
                .contains("hard links");
        Files.setAttribute(moved, "user:colour", new byte[1]);
        assertThat(FileAttributes.findUnkept(new LocalTree(moved, Set.of()), "", status, object))
                .contains("extended attributes");
    }
}

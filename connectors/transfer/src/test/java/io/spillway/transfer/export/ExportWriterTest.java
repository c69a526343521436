package io.spillway.transfer.export;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.object.ImportedAttributes;
import io.spillway.cluster.api.object.ObjectContent;
import io.spillway.cluster.api.object.ObjectLock;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStat;
import io.spillway.cluster.api.object.Tags;
import io.spillway.line.pace.Throttle;
import io.spillway.line.pace.Ticker;
import io.spillway.transfer.folder.FileMetadata;
import io.spillway.transfer.folder.FileStatus;
import io.spillway.transfer.folder.Libc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ExportWriterTest {
    @TempDir
    private Path root;
    @TempDir
    private Path elsewhere;
    private Optional<Destination.Additions> putBack = Optional.empty();

    private FolderGuards.RootPolicy rootPolicy = FolderGuards.RootPolicy.KEEP;

    private record Empty(ObjectStat stat) implements ObjectContent {
        @Override
        public void select(ObjectContent.ByteRange range) {}

        @Override
        public int read(ByteBuffer target) {
            return -1;
        }

        @Override
        public void close() {}
    }

    private ExportWriter open() throws IOException {
        return new ExportWriter(destination(), 100);
    }

    private Destination destination() throws IOException {
        return new Destination(root, Set.of(), "files", _ -> Optional.empty(), putBack,
                new FolderGuards(root, "", List.of(), rootPolicy), 0777);
    }

    private void write(ExportWriter writer, String name) throws Exception {
        write(writer, name, ObjectStat.ObjectAttributes.NONE);
    }

    private void write(ExportWriter writer, String name, ObjectStat.ObjectAttributes attributes) throws Exception {
        var stat = new ObjectStat(
                ObjectRef.current(new ContainerName("files"), new ObjectKey(name)).atVersion(VersionId.NULL),
                Optional.empty(), 0, "", Instant.EPOCH, attributes, Tags.NONE, List.of(),
                new StoragePolicyName("SINGLE"), ObjectStat.STANDARD, List.of(), ObjectLock.NONE);
        writer.write(destination().resolve(name, stat), new Empty(stat), new Throttle(Ticker.SYSTEM));
    }

    /** With another user for file access, root's thread cannot choose any group. Other users never can. */
    private void setFileSystemUser(int uid) throws IOException {
        var setfsuid = Libc.function("setfsuid", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            Libc.call(arena, root, state -> (int) setfsuid.invokeExact(state, uid));
        }
    }

    private int exportWithForeignGroup(String name, int mode) throws Exception {
        var source = new FileStatus(FileStatus.FILE | mode, 54_321, 54_321, 0, Instant.EPOCH, Instant.EPOCH,
                Instant.EPOCH);
        try (ExportWriter writer = open()) {
            write(writer, name, new ObjectStat.ObjectAttributes(Map.of(), FileMetadata.write(source)));
            writer.publish(false);
        }
        return FileStatus.of(root.resolve(name)).mode() & 0777;
    }

    @Test
    void aFileWhoseGroupCannotBeSetGivesNoOtherGroupItsRights() throws Exception {
        Files.setAttribute(root, "unix:mode", 0777);
        // These steps load the classes, which the other user may be unable to read.
        Class.forName(Libc.ErrnoException.class.getName());
        assertThat(exportWithForeignGroup("public", 0644)).isEqualTo(0644);
        List<Integer> modes;
        setFileSystemUser(65_534);
        try {
            modes = List.of(exportWithForeignGroup("team", 0660), exportWithForeignGroup("readable", 0664),
                    exportWithForeignGroup("denied", 0604));
        } finally {
            setFileSystemUser(0);
        }
        assertThat(modes).containsExactly(0600, 0644, 0600);
    }

    @Test
    void whatAnEarlierReleaseImportedGoesIntoAPrivateFolder() throws Exception {
        Files.setAttribute(root, "unix:mode", 0755);
        rootPolicy = FolderGuards.RootPolicy.of(root);
        try (ExportWriter writer = open()) {
            write(writer, "a", ObjectStat.ObjectAttributes.NONE.withSystem(ImportedAttributes.NAME, Optional.of("")));
        }
        assertThat(FileStatus.of(root).mode() & 0777).isEqualTo(0700);
    }

    @Test
    void filesThatAreNotPublishedLeaveTheOldOnes() throws Exception {
        Path old = Files.writeString(root.resolve("a"), "old");

        try (ExportWriter writer = open()) {
            write(writer, "a");
            write(writer, "b");
        }

        assertThat(FileTrees.walk(root)).containsExactly(root, old);
        assertThat(old).hasContent("old");
    }

    @Test
    void theTemporaryFileOfACrashedAttemptIsReplaced() throws Exception {
        try (ExportWriter crashed = open(); ExportWriter resumed = open()) {
            write(crashed, "a");
            write(resumed, "a");
            resumed.publish(false);

            assertThat(FileTrees.walk(root)).containsExactly(root, root.resolve("a"));
        }
    }

    @Test
    void aFolderThatBecomesALinkDuringABatchRedirectsNothing() throws Exception {
        ExportWriter writer = open();
        write(writer, "a/1");
        Files.move(root.resolve("a"), root.resolve("moved"));
        Files.createSymbolicLink(root.resolve("a"), elsewhere);

        write(writer, "a/2");
        write(writer, "b/1");

        assertThatThrownBy(() -> write(writer, "a/3")).hasMessageContaining("symbolic link");
        assertThatThrownBy(() -> writer.publish(false)).hasMessageContaining("symbolic link");
        assertThatThrownBy(writer::close).hasMessageContaining("symbolic link");
        assertThat(elsewhere).isEmptyDirectory();
    }

    @Test
    void aFileThatIsEditedDuringABatchIsKept() throws Exception {
        try (ExportWriter writer = open()) {
            write(writer, "a");
            Files.writeString(root.resolve("a"), "edited");

            assertThatThrownBy(() -> writer.publish(true)).hasMessageContaining("modified during the export");
        }
        assertThat(root.resolve("a")).hasContent("edited");
    }

    @Test
    void aPutBackKeepsEvenAnOlderFileThatAppearsDuringABatch() throws Exception {
        putBack = Optional.of(new Destination.Additions(new CreatedFolders(), InstantSource.system()));
        try (ExportWriter writer = open()) {
            write(writer, "a");
            Files.setLastModifiedTime(Files.writeString(root.resolve("a"), "theirs"), FileTime.fromMillis(0));

            assertThatThrownBy(() -> writer.publish(true)).isInstanceOf(FileAlreadyExistsException.class);
        }
        assertThat(FileTrees.walk(root)).containsExactly(root, root.resolve("a"));
        assertThat(root.resolve("a")).hasContent("theirs");
    }
}

package io.spillway.share.free;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class DocumentsTest {
    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"app/.git/objects/ab/cd,", "app/src/main.c,app/.git/HEAD", "bare/objects/pack/a,bare/HEAD bare/refs/x",
            "repo/data/00/a,repo/config repo/keys/k repo/snapshots/s", "Fotos.photoslibrary/originals/1.heic,",
            "vm/Win 10.VMWAREVM/disk,", "mail/cur/1,mail/new/2 mail/tmp/3", "a/._logo.eps,", "a/IMG_1.XMP,",
            "a/@eaDir/b.jpg@SynoResource,", "gis/roads.dbf,gis/roads.shp", "gis/roads.shp,",
            "page.html,page_files/a.css",
            "page_files/img/a.png,page.htm", "d-flat.vmdk,d.vmdk", "d.vmdk,d-flat.vmdk", "app.db,app.db-wal",
            "cd.bin,cd.cue"})
    void aPartOfADocumentStays(String name, String others) throws IOException {
        create(name, others);

        assertThat(new Documents(Shares.at(root)).findDocumentOf(name)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"talk.key,", "a/report.pdf,a/._report.pdf", "addresses.dbf,", "page.html,", "tax_files/2019.pdf,",
            "disk.vmdk,", "firmware.bin,", "new/plan.doc,tmp/a", "HEAD,objects/a", "apple/b,app/.git/HEAD"})
    void anyOtherFileMayLeave(String name, String others) throws IOException {
        create(name, others);

        assertThat(new Documents(Shares.at(root)).findDocumentOf(name)).isEmpty();
    }

    @Test
    void theVerdictOnAFolderEndsWithIt() throws IOException {
        create("a/b/.git/HEAD", "a/b/c/d a/bc/d a/z");
        var documents = new Documents(Shares.at(root));

        assertThat(
                Stream.of("a/b/c/d", "a/bc/d", "a/z", "a/b/e").map(name -> documents.findDocumentOf(name).orElse("")))
                .containsExactly("a/b/ is a Git working tree", "", "", "a/b/ is a Git working tree");
        assertThat(new Documents(Shares.at(Files.createDirectories(root.resolve("a/b/.git/objects"))))
                .findDocumentOf("x")).contains("inside .git");
        assertThat(documents.findDocumentOf("n".repeat(250) + ".html")).as("its partner's name is too long").isEmpty();
    }

    private void create(String name, String others) throws IOException {
        for (String each : Stream
                .concat(Stream.of(name), Stream.ofNullable(others).flatMap(all -> Stream.of(all.split(" "))))
                .toList()) {
            Files.createDirectories(root.resolve(each).getParent());
            Files.createFile(root.resolve(each));
        }
    }
}

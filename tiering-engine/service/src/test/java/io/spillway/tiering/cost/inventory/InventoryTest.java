package io.spillway.tiering.cost.inventory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

import io.spillway.tiering.cost.inventory.Inventory.Hints;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Inventory.Item;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InventoryTest {
    private static final Instant TIME = Instant.parse("2026-03-01T10:20:30Z");
    private static final Item FILM = new Item("", "films/a, b.mov", 5_000_000_000L, TIME, null, null);

    @TempDir
    private Path folder;

    @Test
    void columnsAreFoundByTheirNamesInAnyOrder() throws Exception {
        assertThat(items("""
                Last Modified,note,KEY,Size
                2026-03-01T10:20:30Z,x,"films/a, b.mov",5000000000
                2026-03-01 10:20:30,y,"films/a, b.mov",5000000000
                2026-03-01T11:20:30+01:00,z,"films/a, b.mov",5000000000
                """)).containsExactly(FILM, FILM, FILM);
    }

    @Test
    void aColumnOfTagsIsReadAsS3TakesThem() throws Exception {
        assertThat(items("""
                key,size,modified,tags
                a,1,2026-03-01T10:20:30Z,project=apollo+11&stage=%C3%A9t%C3%A9
                b,1,2026-03-01T10:20:30Z,
                """)).extracting(Item::tags).containsExactly(Map.of("project", "apollo 11", "stage", "été"), Map.of());
    }

    @Test
    void anS3InventoryIsReadWithItsManifestOrWithout() throws Exception {
        String rows = """
                "media","films/a%2C+b.mov","v2","true","false","5000000000","2026-03-01T10:20:30.000Z"
                "media","films/a%2C+b.mov","v1","false","false","4","2026-01-01T10:20:30.000Z"
                "media","gone","v3","true","true","","2026-03-01T10:20:30.000Z"
                """;
        Files.createDirectories(folder.resolve("media/all/data"));
        Files.write(folder.resolve("media/all/data/1.csv.gz"), packed(rows));
        Path manifest = Files.createDirectories(folder.resolve("media/all/2026-03-02T00-00Z")).resolve("manifest.json");
        Files.writeString(manifest, """
                { "sourceBucket": "media", "fileFormat": "CSV",
                  "fileSchema": "Bucket, Key, VersionId, IsLatest, IsDeleteMarker, Size, LastModifiedDate",
                  "files": [ { "key": "media/all/data/1.csv.gz", "size": 1, "MD5checksum": "f1" } ] }
                """);
        Item film = new Item("media", FILM.key(), FILM.size(), TIME, null, null);

        List<Item> listed = new ArrayList<>();
        assertThat(Inventory.read(manifest, Hints.NONE, listed::add))
                .isEqualTo(new Inventory.ReadSummary(0, List.of(), 2, List.of(), false, true));
        assertThat(listed).containsExactly(film);
        assertThat(items(rows)).containsExactly(film);
    }

    @Test
    void anS3InventoryWithoutItsOptionalFieldsIsRefusedWithTheirNames() {
        for (String text : List.of("\"photos\",\"a.jpg\",\"v1\",\"true\",\"false\"\n", """
                {"fileFormat": "CSV", "fileSchema": "Bucket, Key, Size", "files": [{"key": "1.csv.gz"}]}""")) {
            assertThatThrownBy(() -> items(text)).hasMessageContainingAll("Size", "LastModifiedDate")
                    .hasMessageNotContaining("first line");
        }
    }

    @Test
    void aListingOfRcloneIsRead() throws Exception {
        assertThat(items("""
                [
                {"Path":"films","Name":"films","Size":-1,"ModTime":"2026-03-01T10:20:30Z","IsDir":true},
                {"Path":"films/a, b.mov","Name":"a, b.mov","Size":5000000000,"MimeType":"video/quicktime",
                 "ModTime":"2026-03-01T11:20:30.000000000+01:00","IsDir":false,"Hashes":{"md5":"x"}}
                ]
                """)).containsExactly(FILM);
    }

    @Test
    void rowsThatCannotBeReadAreCountedAndNamed() throws Exception {
        Path file = Files.writeString(folder.resolve("list.csv"), """
                key,size,modified
                a,12,2026-03-01T10:20:30Z
                b,many,2026-03-01T10:20:30Z
                c,12,yesterday
                d
                ,5,2026-03-01T10:20:30Z
                e,-1,2026-03-01T10:20:30Z
                f,7,2026-02-30T10:20:30Z
                """);
        List<Item> listed = new ArrayList<>();

        Inventory.ReadSummary left = Inventory.read(file, Hints.NONE, listed::add);

        assertThat(listed).extracting(Item::key).containsExactly("a");
        assertThat(left.unread()).isEqualTo(6);
        assertThat(left.reasons()).hasSize(5).startsWith("list.csv, line 3: \"many\" is not a size in bytes",
                "list.csv, line 4: \"yesterday\" is not a time such as 2026-12-24T18:00:00Z",
                "list.csv, line 5: it has 1 column");
    }

    @Test
    void whatIsNoInventoryIsSaid() throws Exception {
        refused("a,b,c\n1,2,3\n", "the first line has to name the columns, as in key,size,modified");
        refused("", "is empty");
        refused("{ \"fileFormat\": \"Parquet\" }", "have S3 make one in the format CSV");
        refused("{ \"fileSchema\": \"Key, Size, LastModifiedDate\", \"files\": [ { \"key\": \"x/y.csv\" } ] }",
                "names x/y.csv, which is missing");
        assertThatExceptionOfType(InventoryException.class).isThrownBy(() -> Inventory.read(folder.resolve("none"),
                Hints.NONE, _ -> {})).withMessageContaining("there is no inventory");
    }

    private void refused(String text, String message) throws IOException {
        Path file = Files.writeString(folder.resolve("wrong"), text);
        assertThatExceptionOfType(InventoryException.class).isThrownBy(() -> Inventory.read(file, Hints.NONE, _ -> {}))
                .withMessageContaining(message);
    }

    private List<Item> items(String text) throws Exception {
        Path file = Files.writeString(folder.resolve("list"), text);
        List<Item> listed = new ArrayList<>();
        assertThat(Inventory.read(file, Hints.NONE, listed::add).reasons()).isEmpty();
        return listed;
    }

    private static byte[] packed(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }
}

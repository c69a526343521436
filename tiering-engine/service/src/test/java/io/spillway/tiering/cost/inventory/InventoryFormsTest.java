package io.spillway.tiering.cost.inventory;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.spillway.tiering.cost.inventory.Inventory.DateOrder;
import io.spillway.tiering.cost.inventory.Inventory.Hints;
import io.spillway.tiering.cost.inventory.Inventory.InventoryException;
import io.spillway.tiering.cost.inventory.Inventory.Item;
import io.spillway.tiering.cost.inventory.Inventory.ReadSummary;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The same objects, as spreadsheets and commands write them. */
class InventoryFormsTest {
    private static final Instant TIME = Instant.parse("2019-03-24T10:20:30Z");
    private static final String KEY = "Verträge/a, b.pdf";

    @TempDir
    private Path folder;
    private final List<Item> items = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"key;size;modified\r\nVerträge/a, b.pdf;1.234.567;24.03.2019 10:20:30\r\n;;\r\n",
            "sep=\t\nFiles of the share\n\nPath\tSize (bytes)\tDate modified\n.\\Verträge\\a, b.pdf\t1,234,567\t3/24/2019 10:20:30 AM\nTotal\t1,234,567\t\n",
            "| key | size | modified |\n|---|---|---|\n| ./Verträge/a, b.pdf | 1 234 567 | 2019-03-24 11:20:30 +0100 |\n",
            "key,size,modified\nVerträge/a, b.pdf,1234567.0,1553422830.0608732700\nkey,size,modified\n",
            "#TYPE System.IO.FileInfo\n\"Mode\",\"Name\",\"FullName\",\"Length\",\"LastWriteTime\"\n\"d-----\",\"x\",\"D:\\x\",,\"3/4/2019\"\n"
                    + "\"-a----\",\"a, b.pdf\",\"D:\\Verträge\\a, b.pdf\",\"1234567\",\"Sunday, March 24, 2019 10:20:30 AM\"\n",
            "Path;Size;Created;Modified On\nVerträge/a, b.pdf;1234567;2001-01-01;1553422830\n",
            "Name;Path;Size;Modified\na, b.pdf;Verträge;1234567;1553422830\n",
            "Name;Path;Size;Unit;Modified\nContract;Verträge/a, b.pdf;1234567;Legal;1553422830\n",
            "key;size;unit;modified;note\nVerträge/a, b.pdf;1.234567;MB;1553422830;\"two\nlines\"\n",
            """
                    [2019-03-24 10:20:30 UTC] 1234567B STANDARD 3dda-c0 v2 PUT Verträge/a, b.pdf
                    [2018-03-24 10:20:30 UTC] 5B STANDARD null v1 PUT Verträge/a, b.pdf
                    [2019-03-24 10:20:30 UTC] 0B 4dda-c0 v2 DEL gone
                    [2018-03-24 10:20:30 UTC] 5B STANDARD 5dda-c0 v1 PUT gone
                    """,
            "name,bytes,mtime\n\"\\\\server\\share\\Verträge\\a, b.pdf\",1.234567E+6,1553422830000\n",
            "2019-03-24 10:20:30    1234567 Verträge/a, b.pdf\n\nTotal Objects: 1\n   Total Size: 1234567\n",
            "CONTENTS\t\"\"\"e1\"\"\"\tVerträge/a, b.pdf\t2019-03-24T10:20:30+00:00\t1234567\tSTANDARD\n",
            "{\"Contents\": [{\"Key\": \"Verträge/a, b.pdf\", \"LastModified\": \"2019-03-24T10:20:30+00:00\", \"ChecksumAlgorithm\": [\"CRC32\"],"
                    + " \"Size\": 1234567, \"Owner\": {\"ID\": \"x\"}}], \"RequestCharged\": null, \"Prefix\": \"\"}",
            "[[\"Verträge/a, b.pdf\", 1234567, \"2019-03-24T10:20:30.000Z\"]]",
            "{\"status\":\"success\",\"type\":\"file\",\"lastModified\":\"2019-03-24T10:20:30Z\",\"size\":1234567,\"key\":\"Verträge/a, b.pdf\"}\n",
            "-rw-r--r-- 1 anna staff 1234567 2019-03-24 10:20:30.000000000 +0000 ./Verträge/a, b.pdf\n",
            "d\t./Verträge\t4096\t1553422830.1\nf\t./Verträge/a, b.pdf\t1234567\t1553422830.1\n",
            "[2019-03-24 10:20:30 UTC] 1234567B STANDARD Verträge/a, b.pdf\n",
            "  1234567 2019-03-24 10:20:30.000000000 Verträge/a, b.pdf\n",
            "./Verträge/a, b.pdf,1234567,2019-03-24+10:20:30.5\n", "1553422830.1 1234567 Verträge/a, b.pdf\0",
            "Verträge/a, b.pdf\t1234567\tSun Mar 24 10:20:30.0000000000 2019\n"})
    void everyFormGivesTheSameObject(String text) throws Exception {
        assertThat(read(text.getBytes(StandardCharsets.UTF_8), Hints.NONE).reasons()).isEmpty();

        assertThat(items).containsExactly(new Item("", KEY, 1_234_567, TIME, null, null));
    }

    @Test
    void findListsFoldersAndEscapesNames() throws Exception {
        ReadSummary left = read("""
                  1001      4 drwxr-xr-x   2 anna     staff        4096 Mar 24  2019 .
                  1002   1208 -rw-r--r--   1 anna     staff     1234567 Mar 24  2019 ./Vertr\\303\\244ge/a,\\ b.pdf
                """);

        assertThat(left.unread()).isZero();
        assertThat(items)
                .containsExactly(new Item("", KEY, 1_234_567, Instant.parse("2019-03-24T00:00:00Z"), null, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void aByteOrderMarkDeclaresTheEncoding(String encoding) throws Exception {
        read(("\ufeffkey;size;modified\r\n" + KEY + ";5;2019-03-24\r\n").getBytes(Charset.forName(encoding)),
                Hints.NONE);

        assertThat(items).extracting(Item::key).containsExactly(KEY);
    }

    /** After 20,000 rows, the first non-ASCII key lies beyond the lines from which the form is detected. */
    @ParameterizedTest
    @CsvSource({"windows-1252, 0", "windows-1252, 20000", "UTF-16LE, 0", "UTF-16LE, 20000", "UTF-16BE, 20000"})
    void anotherEncodingIsRefusedUntilItIsNamed(String encoding, int rowsBefore) throws Exception {
        Charset charset = Charset.forName(encoding);
        byte[] bytes = ("key;size;modified\n" + "plain.txt;5;2019-03-24\n".repeat(rowsBefore) + KEY + ";5;2019-03-24\n")
                .getBytes(charset);

        assertThatThrownBy(() -> read(bytes, Hints.NONE)).isInstanceOf(InventoryException.class)
                .hasMessageContainingAll("is not UTF-8", "--encoding windows-1252");

        items.clear();
        read(bytes, new Hints(Optional.of(charset), Optional.empty(), Optional.empty()));
        assertThat(items).extracting(Item::key).hasSize(rowsBefore + 1).contains(KEY);
    }

    @Test
    void aNamedEncodingToleratesAnInvalidName() throws Exception {
        read("key,size,modified\nBüro,5,2019-03-24\n".getBytes(StandardCharsets.ISO_8859_1),
                new Hints(Optional.of(StandardCharsets.UTF_8), Optional.empty(), Optional.empty()));

        assertThat(items).extracting(Item::key).containsExactly("B\ufffdro");
    }

    @Test
    void hintsSayWhatTheFileCannot() throws Exception {
        read("key,size,modified\n/mnt/share/Счёт,5,3/4/2019\n".getBytes(Charset.forName("windows-1251")),
                new Hints(Optional.of(Charset.forName("windows-1251")), Optional.of(DateOrder.DMY),
                        Optional.of("/mnt/share")));

        assertThat(items).containsExactly(new Item("", "Счёт", 5, Instant.parse("2019-04-03T00:00:00Z"), null, null));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1.5 GiB        | 1610612736
            1,5 MB         | 1500000
            12K            | 12288
            1'234          | 1234
            1,234          | 1234
            1.234,00       | 1234
            12,34,567      | 1234567
            7 Bytes        | 7
            """)
    void sizesAreReadAsWritten(String size, long bytes) throws Exception {
        read("key;size;modified\na;" + size + ";2019-03-24\n");

        assertThat(items).extracting(Item::size).containsExactly(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2019/03/24 10:20:30", "20190324T102030Z", "24-Mar-2019 10:20:30",
            "Sun, 24 Mar 2019 10:20:30 GMT",
            "24/03/19 10:20:30", "43548.4309028", "2019-03-24T05:20:30.123-05:00", "2019-03-24 10:20:30 UTC",
            "1553422830123456789", "131978964300000000", "636890196300000000", "20190324102030123"})
    void timesAreReadAsWritten(String time) throws Exception {
        read("key;size;modified\na;5;" + time + "\n");

        assertThat(items).extracting(Item::modified).containsExactly(TIME);
    }

    @Test
    void aLaterRowSettlesTheOrderOfDayAndMonth() throws Exception {
        read("key,size,modified\na,5,3/4/2019\nb,5,24/3/2019\n");

        assertThat(items).extracting(item -> item.key() + " " + item.modified())
                .containsExactlyInAnyOrder("a 2019-04-03T00:00:00Z", "b 2019-03-24T00:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            key,size,modified\\na,5,3/4/2019 10:20             | --date-order dmy
            key,size,modified\\na,5,24/3/2019\\nb,5,3/24/2019  | another order than earlier rows
            key;size;modified\\na;1,234 KB;2019-03-24          | thousands or decimals
            key,size,modified\\na,5,24-12-01                   | --date-order ymd
            key,size,modified\\n"a,5,2019-03-24\\nb"c,5,2019-03-24 | runs on into the next rows
            key;size\\na;5                                     | lacks the column modified
            key,size,modified\\na,n/a,2019-03-24               | no row of the inventory
            key,size,modified\\na,1,234,567,2019-03-24         | put values that hold the separator in quotes
            key,size,modified                                  | lists no objects
            ./a\\n./b                                          | find . -type f -printf
            1553422830 1553422831 a                            | either could be the size or the time
            a,5,1553422830,1553422831                          | more values in each line
            {"Contents": [{"Key": "a", "Size": 5}]}            | no field for modified
            [{"Path": "a", "Size": 5,                          | is cut off
            """)
    void whatIsAmbiguousOrMissingIsNamed(String text, String cause) {
        assertThatThrownBy(() -> read(text.translateEscapes())).isInstanceOf(InventoryException.class)
                .hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(strings = {"                           PRE films/\n2019-03-24 10:20:30          5 a\n",
            "[{\"Path\":\"d\",\"IsDir\":true},{\"Path\":\"a\",\"Size\":5,\"ModTime\":\"2019-03-24\"}]",
            "{\"key\":\"d/\",\"type\":\"folder\"}{\"key\":\"a\",\"size\":5,\"lastModified\":\"2019-03-24\"}",
            "{\"Contents\": [{\"Key\": \"a\", \"Size\": 5, \"LastModified\": \"2019-03-24\"}], \"NextToken\": \"x\"}"})
    void aListingThatIsNotWholeSaysSo(String text) throws Exception {
        assertThat(read(text).unread()).isOne();
        assertThat(items).hasSize(1);
    }

    @Test
    void aKeyMayBeginLikeAUnit() throws Exception {
        read("2019-03-24 10:20:30 2000000000 B plan\n2019-03-24 10:20:30          5 Bytes x\n2019-03-24 10:20:30    5 Bytes y\n");

        assertThat(items).extracting(Item::key).containsExactly("B plan", "Bytes x", "y");
    }

    @Test
    void aFallbackColumnAndAnUnusedPrefixAreNamed() throws Exception {
        ReadSummary left = read(
                "key,size,Created\n/mnt/a,5,24-12-01\n/mnt/b,5,202412010000\n".getBytes(StandardCharsets.UTF_8),
                new Hints(Optional.empty(), Optional.of(DateOrder.YMD), Optional.of("/srv")));

        assertThat(left.notes().toString()).contains("column \"Created\"", "--strip-prefix fits no row");
        assertThat(items).hasSize(2).extracting(Item::modified).containsOnly(Instant.parse("2024-12-01T00:00:00Z"));
    }

    private ReadSummary read(String text) throws Exception {
        return read(text.getBytes(StandardCharsets.UTF_8), Hints.NONE);
    }

    private ReadSummary read(byte[] bytes, Hints hints) throws Exception {
        return Inventory.read(Files.write(folder.resolve("list"), bytes), hints, items::add);
    }
}

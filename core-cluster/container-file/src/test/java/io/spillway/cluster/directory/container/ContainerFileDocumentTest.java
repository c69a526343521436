package io.spillway.cluster.directory.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.spillway.cluster.directory.container.schema.ContainerSchema;
import io.spillway.cluster.directory.container.schema.Migrations;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ContainerFileDocumentTest {
    private static final Path DOCUMENT = Path.of("..", "..", "docs/internals/formats", "container-file.md");

    @Test
    void theDocumentShowsTheSchemaOfTheCode() throws IOException {
        String text = Files.readString(DOCUMENT);
        String sql = text.substring(text.indexOf("```sql") + 6, text.lastIndexOf("```"));
        List<String> documented = Stream.of(sql.split(";", -1)).map(ContainerFileDocumentTest::spaced)
                .filter(statement -> !statement.isEmpty()).toList();
        assertThat(documented)
                .isEqualTo(Stream
                        .concat(ContainerSchema.FORMAT.schema().stream(),
                                ContainerSchema.FORMAT.migrations().stream()
                                        .flatMap(migration -> migration.statements().stream()))
                        .filter(statement -> !statement.startsWith("DROP TRIGGER")
                                && !Migrations.stopJournal().contains(statement))
                        .map(ContainerFileDocumentTest::spaced).toList());
        assertThat(text).contains("0x%08X".formatted(ContainerSchema.FORMAT.applicationId()),
                "Format " + ContainerSchema.FORMAT.newest());
    }

    private static String spaced(String statement) {
        return statement.strip().replaceAll("\\s+", " ");
    }
}

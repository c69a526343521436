package io.spillway.appliance.text;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

import static org.assertj.core.api.Assertions.assertThat;

/** A document under {@code docs} that a test makes from code, whole or in part. */
public record GeneratedDocument(String name, Class<?> test) {
    /**
     * Fails if the document is not as the code would make it, or with {@code -Dspillway.regenerate=true} makes it so.
     *
     * @param made turns the document as it is into the one that it should be
     */
    public void check(UnaryOperator<String> made) throws IOException {
        Path file = Path.of("..", "docs", "reference", name);
        String found = Files.readString(file);
        if (Boolean.getBoolean("spillway.regenerate")) {
            Files.writeString(file, made.apply(found));
            return;
        }
        assertThat(found).as("docs/reference/%s is out of date; run ./mvnw -pl appliance -am test -Dtest=%s "
                + "-Dsurefire.failIfNoSpecifiedTests=false -Dspillway.regenerate=true", name, test.getSimpleName())
                .isEqualTo(made.apply(found));
    }

    /** The same for what stands between two comments, {@code begin: NAME} and {@code end: NAME}. */
    public void checkTable(String table, String text) throws IOException {
        check(document -> {
            int begin = document.indexOf("-->\n", document.indexOf("<!-- begin: " + table)) + 4;
            int end = document.indexOf("<!-- end: " + table);
            assertThat(end).as("the marks around the " + table).isGreaterThanOrEqualTo(begin);
            return document.substring(0, begin) + text + document.substring(end);
        });
    }
}

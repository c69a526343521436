package io.spillway.tiering.status;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.name.ObjectKey;
import io.spillway.cluster.api.name.VersionId;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener;
import io.spillway.cluster.api.restore.DirectoryRebuild.LostObjectListener.LostObject;
import io.spillway.cluster.directory.rebuild.RestoreLosses;
import org.jspecify.annotations.Nullable;

/** Lists the objects that a restore could not recover, as JSON lines. The file exists only if any were lost. */
public final class LostObjectList implements LostObjectListener, AutoCloseable {
    public static final String NAME = RestoreLosses.LOST_OBJECTS_FILE;
    private static final JsonFactory JSON = new JsonFactory();

    private final Path file;
    private @Nullable BufferedWriter writer;

    public LostObjectList(Path file) {
        this.file = file;
    }

    @Override
    public void onLost(LostObject object) throws IOException {
        BufferedWriter open = writer;
        if (open == null) {
            open = Files.newBufferedWriter(file);
            writer = open;
        }
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(line)) {
            json.writeStartObject();
            json.writeStringField("bucket", object.container().value());
            json.writeStringField("key", object.key().value());
            json.writeStringField("version", object.version().value());
            json.writeNumberField("size", object.size());
            json.writeEndObject();
        }
        open.write(line.toString());
        open.write('\n');
    }

    public Optional<Path> file() {
        return Optional.ofNullable(writer).map(_ -> file);
    }

    public void flush() throws IOException {
        if (writer != null) {
            writer.flush();
        }
    }

    /** Reports each object that the last restore lost. */
    static void read(RestoreLosses losses, LostObjectListener listener) throws IOException {
        try (BufferedReader lines = losses.readList()) {
            for (String text = lines.readLine(); text != null; text = lines.readLine()) {
                listener.onLost(parse(text));
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (writer != null) {
            writer.close();
        }
    }

    private static LostObject parse(String line) throws IOException {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(line)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token.isScalarValue()) {
                    fields.put(json.currentName(), json.getText());
                }
            }
            return new LostObject(new ContainerName(fields.getOrDefault("bucket", "")),
                    new ObjectKey(fields.getOrDefault("key", "")),
                    new VersionId(fields.getOrDefault("version", "")), Long.parseLong(fields.getOrDefault("size", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException("a line of " + NAME + " is damaged: " + e.getMessage(), e);
        }
    }
}

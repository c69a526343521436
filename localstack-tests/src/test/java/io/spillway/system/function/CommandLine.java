package io.spillway.system.function;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spillway.system.command.CommandProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The commands of one appliance. Each takes words that are split at spaces, and then further arguments. */
public record CommandLine(List<Object> options) {
    public static CommandLine of(Path data) {
        return new CommandLine(List.of("--data", data));
    }

    public static Path example(String name) {
        return Path.of("../core-cluster/functions/examples/wasm", name + ".wasm");
    }

    /** An example with a custom section of this many times 16 KiB. */
    static Path padded(Path folder, String name, int units) throws IOException {
        byte[] wasm = Files.readAllBytes(example(name));
        byte[] header = {0, (byte) 0x80, (byte) 0x80, (byte) (units | 0x80), (byte) (units >> 7)};
        byte[] padded = new byte[wasm.length + header.length + (units << 14)];
        ByteBuffer.wrap(padded).put(wasm).put(header);
        return Files.write(folder.resolve(name + units + ".wasm"), padded);
    }

    public CommandProcess run(String words, Object... more) {
        List<Object> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        Collections.addAll(arguments, more);
        arguments.addAll(options);
        return CommandProcess.within(arguments.toArray());
    }

    public String done(String words, Object... more) {
        CommandProcess command = run(words, more);
        assertThat(command.code()).as(command.err() + command.out()).isZero();
        return command.out();
    }

    public String refused(String words, Object... more) {
        CommandProcess command = run(words, more);
        assertThat(command.code()).as(command.err() + command.out()).isOne();
        return (command.err() + command.out()).replaceAll("\\s+", " ");
    }

    public JsonNode json(String words) throws IOException {
        return new ObjectMapper().readTree(done(words, "--json"));
    }
}

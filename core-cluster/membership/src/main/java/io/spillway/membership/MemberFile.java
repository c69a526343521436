package io.spillway.membership;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.text.SmallFile;
import io.spillway.cluster.datadirectory.PrivateFile;
import io.spillway.cluster.link.NodeAddress;

/**
 * A node's membership, stored in {@code cluster/member}; a standalone node has none.
 *
 * @param name its member name; empty if that is its node ID
 * @param address its cluster address
 * @param joining the nodes to join; empty once it has joined
 * @param replaced the member that it replaces; empty for none
 */
record MemberFile(String name, NodeAddress address, List<NodeAddress> joining, String replaced) {
    static final String FOLDER = "cluster";
    private static final String FILE = "member";
    private static final String CERTIFICATES = "node.p12";

    MemberFile {
        joining = List.copyOf(joining);
    }

    static Path certificateFile(Path data) {
        return data.resolve(FOLDER).resolve(CERTIFICATES);
    }

    static Optional<MemberFile> read(Path data) throws IOException {
        Path file = data.resolve(FOLDER).resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties lines = new Properties();
        lines.load(new StringReader(SmallFile.readString(file)));
        try {
            return Optional.of(
                    new MemberFile(lines.getProperty("name", ""), NodeAddress.parse(lines.getProperty("address", "")),
                            parseAddresses(lines.getProperty("joining", "")), lines.getProperty("replaced", "")));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged (" + e.getMessage() + "); restore it from a backup", e);
        }
    }

    static List<NodeAddress> parseAddresses(String text) {
        return Stream.of(text.split(",", -1)).filter(address -> !address.isBlank()).map(NodeAddress::parse).toList();
    }

    static String formatAddresses(List<NodeAddress> addresses) {
        return addresses.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    }

    void write(Path data) throws IOException {
        Files.createDirectories(data.resolve(FOLDER));
        PrivateFile.write(data.resolve(FOLDER).resolve(FILE), """
                # This node's place among the others.
                name=%s
                address=%s
                joining=%s
                replaced=%s
                """.formatted(name, address, formatAddresses(joining), replaced));
    }

    MemberFile joined() {
        return new MemberFile(name, address, List.of(), "");
    }
}

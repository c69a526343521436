package io.spillway.cluster.directory.engine.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.directory.sqlite.Database;
import io.spillway.cluster.directory.topology.GroupMap;
import io.spillway.cluster.link.NodeAddress;

/**
 * Where a node keeps its replicas. The root's is the directory's own folder. The others are in a folder beside it, each
 * with a file that names the member and its generation.
 */
public record GroupFolders(Path root) {
    private static final Pattern LABEL_PATTERN = Pattern.compile("(\\d+)[.]member");

    public record Label(String name, int generation) {}

    private Path groups() {
        return root.resolveSibling(root.getFileName() + "-groups");
    }

    public Path of(int group) {
        return group == GroupMap.ROOT_GROUP ? root : groups().resolve(Integer.toString(group));
    }

    public Path cache() {
        return groups().resolve("cache");
    }

    /** The addresses of all nodes, by which a start finds the root; none until the cluster has a group map. */
    public List<NodeAddress> seeds() throws IOException {
        return read("nodes").stream().flatMap(String::lines).map(NodeAddress::parse).toList();
    }

    public void writeSeeds(List<NodeAddress> nodes) throws IOException {
        write("nodes", nodes.stream().map(node -> node + "\n").collect(Collectors.joining()));
    }

    /** A root replica without a label has its node's name. */
    public Optional<Label> readLabel(int group) throws IOException {
        return read(group + ".member").map(text -> text.strip().split(" ", 2))
                .map(words -> new Label(words[0], Integer.parseInt(words[1])));
    }

    public void writeLabel(int group, Label label) throws IOException {
        write(group + ".member", label.name + " " + label.generation + "\n");
    }

    public List<Integer> labelled() throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(groups()))) {
            return files.map(file -> LABEL_PATTERN.matcher(String.valueOf(file.getFileName()))).filter(Matcher::matches)
                    .map(name -> Integer.valueOf(name.group(1))).toList();
        }
    }

    /** Deletes a closed replica. A crash never leaves a part of it in use. */
    public void discard(int group) throws IOException {
        Path trash = Files.createDirectories(groups()).resolve(group + "-discarded");
        Staging.finishInstall(of(group));
        FileTrees.delete(trash);
        FileTrees.delete(Staging.stagingFolder(of(group)));
        if (Files.exists(of(group))) {
            Files.move(of(group), trash, StandardCopyOption.ATOMIC_MOVE);
            Database.syncFolderOf(of(group));
        }
        FileTrees.delete(trash);
        Files.deleteIfExists(groups().resolve(group + ".member"));
    }

    private Optional<String> read(String name) throws IOException {
        Path file = groups().resolve(name);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    private void write(String name, String text) throws IOException {
        FileTrees.replace(Files.createDirectories(groups()).resolve(name), text.getBytes(StandardCharsets.UTF_8));
        Database.syncFolderOf(groups());
    }
}

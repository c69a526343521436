package io.spillway.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.file.FileTrees;
import io.spillway.cluster.datadirectory.DataDirectory;
import io.spillway.cluster.datadirectory.DataDirectory.DataDirectoryException;

/**
 * The folder that a tour keeps everything in. A later tour replaces what an earlier one made there, and touches nothing
 * else in it.
 */
record DemoFolder(Path path) {
    private static final String MARKER = ".spillway-demo";
    private static final String APPLIANCE = "appliance";
    /** What the two sites of a pair are called. */
    static final String FIRST_SITE = "paris";
    static final String SECOND_SITE = "lyon";
    /** The number of nodes in the largest tour. */
    private static final int MAX_NODES = 6;

    /**
     * Makes the folder ready for a new tour.
     *
     * @throws DemoException if it is not a demo's, or an appliance still runs on it
     */
    static DemoFolder prepare(Path path) throws DemoException {
        DemoFolder folder = new DemoFolder(path);
        try {
            folder.refuseForeign();
            folder.refuseInUse();
            Files.createDirectories(path);
            Files.writeString(path.resolve(MARKER),
                    "Made by spillway demo; the next demo here removes what this one made.\n");
            for (Path made : folder.generatedPaths()) {
                FileTrees.delete(made);
            }
            return folder;
        } catch (IOException e) {
            throw new DemoException(
                    "the folder " + path + " cannot be used: " + e + "; name another with --data", e);
        }
    }

    static boolean isDemoFolder(Path path) {
        return Files.exists(path.resolve(MARKER));
    }

    /** The appliance's data directory. */
    Path appliance() {
        return path.resolve(APPLIANCE);
    }

    /** The key that the appliance makes for its first account. */
    Path credentials() {
        return appliance().resolve("credentials");
    }

    /** The files that the default tour imports, or the copy of the user's files. */
    Path sample() {
        return path.resolve("sample");
    }

    /** The data directory of a site. */
    Path siteFolder(String name) {
        return path.resolve(name);
    }

    Path siteLog(String name) {
        return path.resolve(name + ".log");
    }

    /** The data directory of one of several nodes, from 1. */
    Path nodeFolder(int number) {
        return path.resolve("node-" + number);
    }

    Path nodeLog(int number) {
        return path.resolve("node-" + number + ".log");
    }

    /** The folder that stands for a cloud. */
    Path cloud() {
        return path.resolve("cloud");
    }

    /** Where the tour of an archive exports to. */
    Path exported() {
        return path.resolve("exported");
    }

    Path policy() {
        return path.resolve("archive.yaml");
    }

    Path surveyPage() {
        return path.resolve("survey.html");
    }

    Path recoveryReport() {
        return path.resolve("recovery-report.html");
    }

    Path recoveryKey() {
        return path.resolve("recovery-key");
    }

    Path log() {
        return path.resolve("appliance.log");
    }

    /** Returns the log of the cloud simulator with this script name. */
    Path cloudLog(String cloud) {
        return path.resolve(cloud + ".log");
    }

    Path cloudCredentials() {
        return path.resolve("cloud-credentials");
    }

    private List<Path> generatedPaths() {
        List<Path> made = new ArrayList<>(List.of(appliance(), cloud(), sample(), exported(), policy(), recoveryKey(),
                log(), cloudLog("localstack"), cloudLog("b2_simulator"), cloudLog("azurite"),
                surveyPage(), recoveryReport(), cloudCredentials(), siteFolder(FIRST_SITE),
                siteLog(FIRST_SITE),
                siteFolder(SECOND_SITE),
                siteLog(SECOND_SITE)));
        for (int number = 1; number <= MAX_NODES; number++) {
            made.addAll(List.of(nodeFolder(number), nodeLog(number)));
        }
        return made;
    }

    private void refuseForeign() throws DemoException, IOException {
        if (isDemoFolder(path) || !Files.exists(path)) {
            return;
        }
        if (!Files.isDirectory(path)) {
            throw new DemoException(path + " is not a folder; name another with --data");
        }
        try (Stream<Path> entries = Files.list(path)) {
            String found = entries.map(entry -> entry.getFileName().toString()).sorted().limit(3)
                    .collect(Collectors.joining(", "));
            if (!found.isEmpty()) {
                throw new DemoException("the folder " + path + " was not made by a demo and holds " + found
                        + "; name an empty or a new folder with --data");
            }
        }
    }

    private void refuseInUse() throws DemoException, IOException {
        for (Path data : List.of(appliance(), siteFolder(FIRST_SITE), siteFolder(SECOND_SITE), nodeFolder(1),
                nodeFolder(2))) {
            if (DataDirectory.isComplete(data)) {
                try {
                    DataDirectory.claim(data).close();
                } catch (DataDirectoryException e) {
                    throw new DemoException("the last demo's node is still running: " + e.getMessage(), e);
                }
            }
        }
    }
}

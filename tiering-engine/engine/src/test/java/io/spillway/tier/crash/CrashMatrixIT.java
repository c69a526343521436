package io.spillway.tier.crash;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.spillway.tier.fault.Failpoints.Side;
import io.spillway.tier.fault.Step;
import io.spillway.tier.node.FolderTarget;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The crash matrix of the transition, and of packs, on a folder. That can be copied, so each story is told once. */
@Execution(ExecutionMode.CONCURRENT)
final class CrashMatrixIT extends PackCrashMatrix {
    private static final Map<List<String>, Endings> TOLD = new HashMap<>();

    @TempDir
    static Path room;

    CrashMatrixIT() {
        super(new FolderTarget());
    }

    @Override
    void end(Step step, Side side, Class<?> story, Before before, String... more) throws Exception {
        Endings endings;
        synchronized (TOLD) {
            endings = TOLD.get(List.of(more));
            if (endings == null) {
                Path copies = Files.createTempDirectory(room, "story");
                Path node = Files.createDirectory(copies.resolve("node"));
                before.happens(node);
                endings = new Endings(story, node, copies, more);
                TOLD.put(List.of(more), endings);
            }
        }
        endings.bring(step, side, folder);
    }
}

package io.spillway.cluster.api.job;

import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.registry.StateStore;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JobHistoryTest {
    private static final class DamagedAndFull implements StateStore {
        @Override
        public Optional<String> find(String name) {
            return Optional.of("done").filter(_ -> name.equals("job/old"));
        }

        @Override
        public Map<String, String> list(String prefix) {
            throw new IllegalStateException("a row has a wrong checksum");
        }

        @Override
        public void save(String name, String text) {}

        @Override
        public void delete(String name) throws ObjectStoreException {
            throw new ObjectStoreException.InsufficientStorage("the disk is full");
        }
    }

    @Test
    void aNewJobIsListedAlthoughTheOldOnesCanNeitherBeReadNorPruned() throws Exception {
        var history = new JobHistory(new DamagedAndFull());
        assertThat(history.list("job/")).isEmpty();
        history.delete("job/old");
        history.save("job/new", "running");

        assertThat(history.list("job/")).isEqualTo(Map.of("job/new", "running"));
    }
}

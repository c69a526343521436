package io.spillway.replication.provision;

import java.util.Optional;
import java.util.function.Consumer;

import io.spillway.cloud.api.machine.RentedMachines;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The verdict of a restore on a rented machine is what its console says. */
class SiteInstanceTest {
    private boolean keysRemoved;

    @Test
    void aCompleteRestoreHolds() throws Exception {
        assertThat(awaitRestore("fetching the package\nrestored").assessment().holds()).isTrue();
        assertThat(keysRemoved).isTrue();
    }

    @Test
    void aPartialRestoreServesButDoesNotHold() throws Exception {
        assertThat(awaitRestore("fetching the package\nrestored in part").assessment().holds()).isFalse();
        assertThat(keysRemoved).isTrue();
    }

    @Test
    void aFailedRestoreIsRefused() {
        assertThatThrownBy(() -> awaitRestore("failed: the keys are not those that were sent"))
                .isInstanceOf(ProvisioningException.class).hasMessageContaining("the keys are not those");
        assertThat(keysRemoved).isTrue();
    }

    private SiteInstance.Restored awaitRestore(String console) throws Exception {
        try (var instance = new SiteInstance("rescue", new RunningMachine(console), _ -> {})) {
            return instance.awaitRestore();
        }
    }

    /** A cloud with one machine, which has finished its first boot. */
    private final class RunningMachine implements RentedMachines {
        private final String console;

        RunningMachine(String console) {
            this.console = console;
        }

        @Override
        public Optional<Machine> find(String site) {
            return Optional.of(new Machine("i-1", State.RUNNING, Optional.of("127.0.0.1"), ""));
        }

        @Override
        public String said(Machine machine) {
            return console;
        }

        @Override
        public void clean() {
            keysRemoved = true;
        }

        @Override
        public Cost cost(Size size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String clients() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Machine launch(String site, Size size, Contents contents, Consumer<String> progress) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void admit(String site, int port, String clients) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void start(Machine machine) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void stop(Machine machine) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void terminate(String site) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            // It has no connection.
        }
    }
}

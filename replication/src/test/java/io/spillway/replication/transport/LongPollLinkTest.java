package io.spillway.replication.transport;

import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.spillway.replication.protocol.Message;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LongPollLinkTest {
    @Test
    void aRequestTakenByAPollOfARestartedSiteFailsWithoutAwaitingTheTimeout() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                LongPollLink link = new LongPollLink(0)) {
            Future<?> answer = threads.submit(() -> link.send(new Message.OfferPrimaryRole(1)));
            assertThat(link.handlePoll(Optional.empty())).isPresent();
            for (int i = 0; i < LongPollLink.POLLERS; i++) {
                var _ = threads.submit(() -> link.handlePoll(Optional.empty()));
            }
            assertThatThrownBy(answer::get).hasRootCauseMessage("the request was lost");
        }
    }
}

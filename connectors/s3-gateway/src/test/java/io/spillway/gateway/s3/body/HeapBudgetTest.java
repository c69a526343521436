package io.spillway.gateway.s3.body;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal;
import io.spillway.gateway.s3.GatewayFixture;
import io.spillway.gateway.s3.auth.Payload;
import io.spillway.gateway.s3.auth.VerifiedRequest;
import io.spillway.gateway.s3.error.S3ErrorCode;
import io.spillway.gateway.s3.error.S3Exception;
import io.spillway.gateway.s3.request.Headers;
import io.spillway.gateway.s3.request.RequestHead;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The memory that documents take: bounded over all requests, and taken only for what has come. */
class HeapBudgetTest {
    private static final int ANNOUNCED = 4 << 20;

    private static final AccountName ONE = new AccountName("one");

    private final HeapBudget budget = new HeapBudget(64 << 10, Duration.ofMillis(20));

    private static void assertSlowDown(HeapBudget.Share share, long bytes) {
        assertThatThrownBy(() -> share.reserve(bytes)).isInstanceOfSatisfying(S3Exception.class,
                e -> assertThat(e.code()).isEqualTo(S3ErrorCode.SLOW_DOWN));
    }

    @Test
    void whoFindsNothingLeftIsToldToSlowDownUntilOthersGiveBack() throws S3Exception, IOException {
        try (HeapBudget.Share first = budget.new Share(ONE); HeapBudget.Share second = budget.new Share(ONE)) {
            first.reserve(30 << 10);
            assertSlowDown(second, 30 << 10);
            first.shrinkTo(10 << 10);
            second.reserve(25 << 10);
            assertSlowDown(second, 40 << 10);
        }
        try (HeapBudget.Share all = budget.new Share(ONE)) {
            all.reserve(Long.MAX_VALUE);
            assertSlowDown(budget.new Share(ONE), 1);
            budget.new Share(new AccountName("another")).reserve(8 << 10);
        }
    }

    @Test
    void anAnnouncedBodyTakesMemoryAsItComes() throws S3Exception {
        RequestHead head = RequestHead.parse("POST", "/bucket/key",
                new Headers(List.of(Map.entry("content-length", Integer.toString(ANNOUNCED)))));
        List<Integer> rooms = new ArrayList<>();
        ClientBody body = ClientBody.open(new VerifiedRequest(head,
                new Principal.AccountPrincipal(GatewayFixture.KEY.account(), "key", KeyRights.ALL),
                new Payload.Unsigned(), Optional.empty()),
                target -> {
                    rooms.add(target.remaining());
                    byte[] some = new byte[Math.min(target.remaining(), 4 << 10)];
                    Arrays.fill(some, (byte) 'x');
                    target.put(some);
                    return some.length;
                });
        try (HeapBudget.Share share = budget.new Share(ONE); HeapBudget.Share other = budget.new Share(ONE)) {
            other.reserve(10 << 10);
            assertThatThrownBy(() -> body.readSmall(ANNOUNCED, share)).hasMessageContaining("reduce your request rate");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        assertThat(rooms).first().isEqualTo(8 << 10);
        assertThat(rooms).allMatch(room -> room <= 32 << 10);
    }
}

package io.spillway.gateway.s3;

import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.spillway.gateway.s3.http.RequestObserver;
import io.spillway.gateway.s3.operation.S3Operation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Every request is told of once, whatever became of it. */
class RequestObserverTest {
    private final BlockingQueue<RequestObserver.Request> ended = new LinkedBlockingQueue<>();
    private GatewayFixture gateway;

    @BeforeEach
    void start() throws Exception {
        gateway = GatewayFixture.start(GatewayFixture.store(), c -> c, ended::add, Clock.systemUTC());
        assertThat(RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket")).status()).isEqualTo(200);
        assertThat(next().operation()).contains(S3Operation.CREATE_BUCKET);
    }

    @AfterEach
    void stop() {
        gateway.close();
        assertThat(ended).as("told of twice").isEmpty();
    }

    private RequestObserver.Request next() throws InterruptedException {
        return Optional.ofNullable(ended.poll(2, TimeUnit.MINUTES)).orElseThrow();
    }

    @Test
    void aRequestIsToldOfWithItsBytesAndTheIdThatTheClientHas() throws Exception {
        RawConnection.exchange(gateway, new RawRequest("PUT", "/bucket/a/key").body("0123456789"));
        assertThat(next()).satisfies(put -> {
            assertThat(put.operation()).contains(S3Operation.PUT_OBJECT).map(Object::toString).contains("PutObject");
            assertThat(put.received()).isEqualTo(10);
            assertThat(put.sent()).isZero();
            assertThat(put.duration()).isPositive();
        });
        RawConnection.Answer answer = RawConnection.exchange(gateway,
                new RawRequest("GET", "/bucket/a/key").header("range", "bytes=2-5"));
        assertThat(next()).satisfies(get -> {
            assertThat(get.id()).isEqualTo(answer.headers().get("x-amz-request-id"));
            assertThat(get.caller().orElseThrow().account()).isEqualTo(GatewayFixture.KEY.account());
            assertThat(get.bucket().orElseThrow()).hasToString("bucket");
            assertThat(get.key().orElseThrow().value()).isEqualTo("a/key");
            assertThat(get.status()).isEqualTo(206);
            assertThat(get.sent()).isEqualTo(4);
            assertThat(get.failure()).isEmpty();
            assertThat(get.client().isLoopbackAddress()).isTrue();
        });
    }

    @Test
    void aRefusalNamesWhatWasRefused() throws Exception {
        RawConnection.Answer answer = RawConnection.exchange(gateway,
                new RawRequest("PUT", "/bucket/k").header("x-amz-write-offset-bytes", "/x").body("x"));
        assertThat(answer.body())
                .contains("<Message>The header x-amz-write-offset-bytes of PutObject is not implemented<");
        assertThat(next()).satisfies(put -> {
            assertThat(put.status()).isEqualTo(501);
            assertThat(put.failure()).contains(new RequestObserver.Failure("NotImplemented",
                    "The header x-amz-write-offset-bytes of PutObject is not implemented",
                    Optional.of("x-amz-write-offset-bytes")));
        });
        assertThat(RawConnection.exchange(gateway, new RawRequest("GET", "/bucket?list-type=2&fancy=1")).body())
                .contains("<Message>The query parameter fancy of ListObjectsV2 is not implemented<");
        assertThat(next().failure().orElseThrow().refused()).contains("fancy");
        assertThat(RawConnection.exchange(gateway, new RawRequest("GET", "/bucket/k?torrent")).body())
                .contains("<Message>GetObjectTorrent is not implemented<");
        assertThat(next().failure().orElseThrow().refused()).contains("torrent");
    }

    @Test
    void whatIsRefusedBeforeItsOperationIsFoundHasAnIdToo() throws Exception {
        for (String head : new String[]{"GET /bucket HTTP/1.1\r\nhost: x\r\nauthorization: none\r\n\r\n",
                "GET /bucket HTTP/1.1\r\nhost: x\r\ncontent-length: -1\r\n\r\n",
                "GET /%zz HTTP/1.1\r\nhost: x\r\n\r\n"}) {
            try (RawConnection connection = new RawConnection(gateway)) {
                RawConnection.Answer answer = connection.send(head).answer();
                RequestObserver.Request request = next();
                assertThat(request.id()).isEqualTo(answer.headers().get("x-amz-request-id")).hasSize(16);
                assertThat(request.status()).isEqualTo(answer.status()).isBetween(400, 403);
                assertThat(request.operation()).isEmpty();
                assertThat(request.failure()).isPresent();
            }
        }
    }

    @Test
    void aClientThatGoesAwayIsToldOfToo() throws IOException, InterruptedException {
        try (RawConnection connection = new RawConnection(gateway)) {
            connection.send(new RawRequest("PUT", "/bucket/k").body("0123456789").head()).send("01234");
        }
        assertThat(next()).satisfies(put -> {
            assertThat(put.status()).isEqualTo(RequestObserver.Request.NO_RESPONSE);
            assertThat(put.failure().orElseThrow().code()).isEqualTo(RequestObserver.Failure.CLIENT_GONE);
        });
    }
}

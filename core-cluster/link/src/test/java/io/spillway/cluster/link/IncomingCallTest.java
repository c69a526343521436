package io.spillway.cluster.link;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

class IncomingCallTest {
    /** Otherwise anybody who reaches the port could fill the heap with refused requests. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBodyThatWasReadInPartIsReleasedWithTheCall(boolean isRefused) throws IOException {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        IncomingCall call = new IncomingCall(channel.pipeline().firstContext(),
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/join"), Optional.empty());
        ByteBuf piece = Unpooled.buffer().writeZero(16_000);
        call.offer(new DefaultLastHttpContent(piece));
        assertThat(call.body().readNBytes(1024)).hasSize(1024);

        if (isRefused) {
            call.refuse(RefusedCall.BAD_REQUEST, "too long");
        } else {
            call.end();
        }

        assertThat(piece.refCnt()).isZero();
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallerIsLetGoIfNobodyTakesItsBody(boolean isTaken) throws IOException {
        EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        IncomingCall call = new IncomingCall(channel.pipeline().firstContext(),
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/chunks"), Optional.empty());
        for (int minute = 0; minute < 3 && channel.isOpen(); minute++) {
            while (call.canAcceptMore()) {
                call.offer(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[1])));
            }
            if (isTaken) {
                assertThat(call.body().read()).isZero();
            }
            channel.advanceTimeBy(1, TimeUnit.MINUTES);
            channel.runPendingTasks();
        }

        assertThat(channel.isOpen()).isEqualTo(isTaken);
        call.end();
        channel.finishAndReleaseAll();
    }
}

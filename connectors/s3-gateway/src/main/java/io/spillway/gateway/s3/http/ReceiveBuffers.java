package io.spillway.gateway.s3.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Sizes a connection's receive buffers: small for request heads, and adaptive while a body is being read. Idle and
 * queued connections thus buffer little. Only the event loop uses it.
 */
final class ReceiveBuffers extends AdaptiveRecvByteBufAllocator {
    /** The maximum size of a socket read, and so of a body piece. */
    static final int MAX_READ_BYTES = 256 << 10;
    private static final int MIN_READ_BYTES = 2048;

    private boolean reading;

    ReceiveBuffers() {
        super(MIN_READ_BYTES, GatewayLimits.HEAD_BUFFER, MAX_READ_BYTES);
        maxMessagesPerRead(1);
    }

    void setReadingBody(boolean body) {
        reading = body;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new Bounded((ExtendedHandle) super.newHandle());
    }

    /** Caps the adaptive buffer size while no body is being read. */
    private final class Bounded extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        Bounded(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator alloc) {
            return alloc.ioBuffer(guess());
        }

        @Override
        public int guess() {
            return reading ? adaptive.guess() : Math.min(GatewayLimits.HEAD_BUFFER, adaptive.guess());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return adaptive.continueReading(maybeMoreData);
        }
    }
}

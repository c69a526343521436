package io.spillway.gateway.s3.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * Request headers with a limit on the number of lines. Netty limits only their bytes, and a two-byte line takes a
 * hundred in memory, so unfinished requests on many connections could fill the heap.
 */
public final class BoundedHeaders extends DefaultHttpHeaders {
    /** Makes a decoder reject a request at the first header line over the limit. */
    public static final HttpHeadersFactory FACTORY = new HttpHeadersFactory() {
        @Override
        public HttpHeaders newHeaders() {
            return new BoundedHeaders();
        }

        @Override
        public HttpHeaders newEmptyHeaders() {
            return new BoundedHeaders();
        }
    };

    /** Clients send 10 to 30, and one more for each piece of user metadata. */
    public static final int MAX_HEADER_LINES = 200;

    private BoundedHeaders() {}

    @Override
    public HttpHeaders add(CharSequence name, Object value) {
        if (size() == MAX_HEADER_LINES) {
            throw new TooLongHttpHeaderException("a request has more than " + MAX_HEADER_LINES + " header lines");
        }
        return super.add(name, value);
    }
}

package io.spillway.appliance.log;

import java.util.LinkedHashMap;
import java.util.Map;

import io.spillway.appliance.log.LineEncoder.StructuredEntry;
import io.spillway.gateway.s3.http.RequestObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each S3 request. Object keys are omitted, because file names may be confidential. */
public final class RequestLog implements RequestObserver {
    static final String LOGGER_NAME = "spillway.requests";
    private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);

    private final Map<String, String> commonFields;

    /** @param commonFields fields of every line */
    public RequestLog(Map<String, String> commonFields) {
        this.commonFields = commonFields;
    }

    @Override
    public void onRequestFinished(Request request) {
        LOG.info("request", new RequestEntry(request, commonFields));
    }

    private record RequestEntry(Request request, Map<String, String> commonFields) implements StructuredEntry {
        @Override
        public Map<String, Object> values() {
            Map<String, Object> values = new LinkedHashMap<>();
            values.put("id", request.id());
            values.putAll(commonFields);
            request.caller().ifPresent(caller -> values.put("account", caller.account().value()));
            request.operation().ifPresent(operation -> values.put("operation", operation.toString()));
            request.bucket().ifPresent(bucket -> values.put("bucket", bucket.value()));
            values.put("status", request.status());
            values.put("received", request.received());
            values.put("sent", request.sent());
            values.put("ms", Math.rint(request.duration().toNanos() / 10_000.0) / 100);
            values.put("client", request.client().getHostAddress());
            request.failure().ifPresent(failure -> {
                values.put("error", failure.code());
                failure.refused().ifPresent(refused -> values.put("refused", refused));
            });
            request.caller().ifPresent(caller -> values.put("accessKeyId", caller.accessKeyId()));
            return values;
        }
    }
}

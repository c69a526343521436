package io.spillway.admin;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;
/**
 * Three policies for a bucket. While {@code state} is running, the lists are those of the previous scan, or empty.
 *
 * @param readRate to pass to a simulation of each alternative's text
 */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SuggestionAnswer(WorkState state, long scanned, String bucket, String target, List<String> reasons,
        double readRate, List<Alternative> alternatives) {
    /**
     * @param idleBytes that have been idle for as long as its condition asks
     * @param bill filled in by the command line and the dashboard
     */
    @Serdeable
    public record Alternative(String name, String condition, long idleBytes, String text, @Nullable BillAnswer bill) {
        public Alternative with(BillAnswer estimate) {
            return new Alternative(name, condition, idleBytes, text, estimate);
        }
    }

    /** The request for an alternative's bill. */
    public Map<String, Object> simulation(Alternative alternative) {
        return Map.of("text", alternative.text(), "readRate", readRate);
    }

    public SuggestionAnswer with(List<Alternative> priced) {
        return new SuggestionAnswer(state, scanned, bucket, target, reasons, readRate, priced);
    }
}

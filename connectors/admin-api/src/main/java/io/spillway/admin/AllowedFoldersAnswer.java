package io.spillway.admin;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
import org.jspecify.annotations.Nullable;

/** The folders of the leader that remote callers may import from and export to, and those that may be freed. */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record AllowedFoldersAnswer(List<String> imports, List<String> exports, @Nullable List<String> free) {
    public AllowedFoldersAnswer(List<String> imports, List<String> exports) {
        this(imports, exports, List.of());
    }
}

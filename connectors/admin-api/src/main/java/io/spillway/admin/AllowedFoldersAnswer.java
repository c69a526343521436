package io.spillway.admin;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;

/** The folders of the leader that remote callers may import from and export to. */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record AllowedFoldersAnswer(List<String> imports, List<String> exports) {}

package io.spillway.admin.free;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;

/** A page of the paths of safe files, and the offset of the next page. An empty page is the end. */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SafeFilesAnswer(List<String> names, long next) {}

package io.spillway.replication.protocol;

import java.util.List;
import java.util.Optional;

/** A page of divergent versions; {@code next} is empty on the last page. */
public record DivergencePage(List<DivergentVersion> objects, Optional<DivergenceCursor> next) {}

package io.spillway.system.transfer;

import java.io.IOException;

import io.spillway.system.services.RealService;
import org.junit.jupiter.api.BeforeAll;

class SeaweedFsSourceIT extends RealSourceContract {
    @BeforeAll
    static void startSource() throws IOException {
        service = RealService.start("seaweedfs");
    }

    /** A legal hold gives a version a new date. */
    @Override
    boolean isSuperseded(String description) {
        return description.matches("parts .* latest=false .*");
    }
}

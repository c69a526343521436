package io.spillway.appliance.admin;

import java.io.IOException;
import java.io.InputStream;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Produces;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.swagger.v3.oas.annotations.Hidden;

/** The description of this API, which the compiler makes of the other controllers. */
@Hidden
@Controller("/v1/openapi.yml")
@ExecuteOn(TaskExecutors.BLOCKING)
class DocumentController {
    private static final String OPENAPI_RESOURCE = "/META-INF/swagger/spillway-administration-v1.yml";

    @Get
    @Needs(Role.VIEWER)
    @Produces("application/yaml")
    byte[] document() throws IOException {
        try (InputStream stream = DocumentController.class.getResourceAsStream(OPENAPI_RESOURCE)) {
            if (stream == null) {
                throw new IOException("this build lacks " + OPENAPI_RESOURCE);
            }
            return stream.readAllBytes();
        }
    }
}

package io.spillway.appliance.admin;

import java.io.IOException;
import java.util.List;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.AdminKeyAnswer;
import io.spillway.admin.AdminKeyAnswer.NewAdminKeyAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.credentials.AdminKeys;
import io.spillway.appliance.credentials.AdminKeys.Role;
import org.jspecify.annotations.Nullable;

/** Manages admin keys. */
@Controller("/v1/admin-keys")
@ExecuteOn(TaskExecutors.BLOCKING)
public class AdminKeyController {
    private final AdminKeys keys;

    AdminKeyController(AdminKeys keys) {
        this.keys = keys;
    }

    /** Every administration key, by name, without its token. */
    @Get
    @Needs(Role.OPERATOR)
    List<AdminKeyAnswer> list() {
        return keys.list().stream().map(AdminKeyController::toAnswer).toList();
    }

    /** The key that this very request came with. */
    @Get("/self")
    @Needs(Role.VIEWER)
    AdminKeyAnswer self(HttpRequest<?> request) {
        return toAnswer(AccessFilter.authenticatedKey(request));
    }

    /** Makes a key with a role: viewer, author (of policies) or operator. */
    @Post
    @Needs(Role.OPERATOR)
    NewAdminKeyAnswer create(@Body NewAdminKey key) throws IOException {
        Role role = Parameter.read(Role::fromName, key.role());
        String name = Parameter.read(text -> text, key.name());
        try {
            return new NewAdminKeyAnswer(name, role.toString(), keys.create(name, role).reveal());
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST, e.getMessage());
        }
    }

    /** Deletes an admin key, which invalidates its token. */
    @Delete("/{name}")
    @Needs(Role.OPERATOR)
    void delete(@PathVariable String name) throws IOException {
        if (!keys.delete(name)) {
            throw new HttpStatusException(HttpStatus.NOT_FOUND, "there is no administration key " + name);
        }
    }

    private static AdminKeyAnswer toAnswer(AdminKeys.Entry key) {
        return new AdminKeyAnswer(key.name(), key.role().toString(), key.created());
    }

    /** The key to make. */
    @Serdeable
    record NewAdminKey(@Nullable String name, @Nullable String role) {}
}

package io.spillway.admin;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.micronaut.serde.annotation.Serdeable;
/** The URLs of the identity providers by type ({@code oidc}, {@code ldap}), and the groups that get each admin role. */
@Serdeable
@JsonInclude(JsonInclude.Include.ALWAYS)
public record SsoAnswer(Map<String, String> providers, Map<String, List<String>> groupsByRole) {}

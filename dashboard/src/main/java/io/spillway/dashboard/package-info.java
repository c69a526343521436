/**
 * The dashboard, a client of the admin API. Each request uses the user's token, so the API alone decides roles, errors
 * and auditing. {@code PageAccess} checks the session and CSRF token, {@code Sessions} holds the logins, and
 * {@code Visit} calls the API and renders a template from {@code src/main/jte}.
 */
@NullMarked
package io.spillway.dashboard;

import org.jspecify.annotations.NullMarked;

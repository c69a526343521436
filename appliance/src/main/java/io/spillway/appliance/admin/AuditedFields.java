package io.spillway.appliance.admin;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.spillway.admin.KeyTraceAnswer;
import io.spillway.cluster.api.account.Limit;

/** Selects the fields of an admin request and its response that the audit log records. */
final class AuditedFields {
    /** The request and response fields that are audited. All others, including secrets, are omitted. */
    private static final Set<String> AUDITED_FIELDS = Set.of("name", "id", "account", "accessKeyId", "role", "bucket",
            "prefix", "key", "method", "query", "seconds", "versions", "deleted", "target", "type", "policy", "rule",
            "version", "next", "remove", "run", "backup", "recall", "arn", "transfer", "source",
            "destination", "folder", "folders", "keys", "rate", "sha256", "on", "object", "maxFunctions",
            "maxModuleBytes", "maxRunMillis", "kind", "action", "bytesPerSecond", "since", "grace", "asOf", "readOnly",
            "bypassGovernance", "expires", "scanner", "overlap", "rights", "accept", "add", "patterns", "share",
            "shareCredentials", "offSite", "mark", "lost", "force");
    /** Holds any object key whole. */
    private static final int MAX_VALUE_LENGTH = 1024;

    private AuditedFields() {}

    static Map<String, String> of(HttpRequest<?> request, HttpResponse<?> response) {
        Map<String, String> subject = new TreeMap<>();
        request.getAttribute(AccessFilter.ACCOUNT_ATTRIBUTE, String.class)
                .ifPresent(account -> subject.put("account", account));
        RequestNamespace.of(request).ifPresent(namespace -> subject.put("namespace", namespace.name().value()));
        request.getBody().ifPresent(body -> addAuditedFields(body, subject));
        if (response.code() < HttpStatus.BAD_REQUEST.getCode()) {
            response.getBody().ifPresent(body -> addAuditedFields(body, subject));
        }
        return subject;
    }

    private static String truncate(String text) {
        return text.substring(0, Math.min(text.length(), MAX_VALUE_LENGTH));
    }

    /** Quotas come as a map, with their names in any case. */
    private static void limits(Map<?, ?> body, Map<String, String> subject) {
        for (Limit limit : Limit.values()) {
            body.forEach((name, most) -> {
                if (limit.name().equalsIgnoreCase(String.valueOf(name))) {
                    subject.put(limit.name().toLowerCase(Locale.ROOT), truncate(String.valueOf(most)));
                }
            });
        }
    }

    private static void addAuditedFields(Object body, Map<String, String> subject) {
        if (body instanceof Map<?, ?> quota) {
            limits(quota, subject);
        }
        if (body instanceof KeyTraceAnswer trace) {
            var revoked = trace.findings().stream().filter(finding -> finding.state().equals("revoked"))
                    .map(finding -> finding.subject() + ": " + finding.what()).toList();
            subject.put("revoked", truncate(revoked.size() + " " + revoked));
        }
        if (!(body instanceof Record)) {
            return;
        }
        for (RecordComponent component : body.getClass().getRecordComponents()) {
            if (AUDITED_FIELDS.contains(component.getName())) {
                try {
                    // Controllers of other packages have private bodies.
                    Method accessor = component.getAccessor();
                    accessor.setAccessible(true);
                    Object value = accessor.invoke(body);
                    if (value instanceof Record) {
                        addAuditedFields(value, subject);
                    } else if (value != null) {
                        subject.put(component.getName(), truncate(value.toString()));
                    }
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("a record of this package hides " + component, e);
                }
            }
        }
    }
}

package io.spillway.appliance.admin.request;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.micronaut.core.type.Argument;
import io.micronaut.http.HttpParameters;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.QueryValue;
import io.micronaut.web.router.UriRouteInfo;
import io.spillway.policy.language.Suggestion;
import org.jspecify.annotations.Nullable;

/** The query parameters and body fields of a route, as its controller's method declares them. */
final class RouteFields {
    private final RouteRules rules;
    private final Map<String, Argument<?>> queryFieldTypes = new TreeMap<>(Map.of("namespace", Argument.STRING));
    private final Map<String, Argument<?>> bodyFieldTypes = new TreeMap<>();
    /** The type of a body that is no record. Its controller checks the names. */
    private @Nullable Argument<?> freeBody;

    RouteFields(UriRouteInfo<?, ?> route) {
        rules = RouteRules.of(route.getHttpMethodName(), route.getUriMatchTemplate().toString());
        for (Argument<?> argument : route.getTargetMethod().getArguments()) {
            if (argument.isAnnotationPresent(QueryValue.class)) {
                queryFieldTypes.put(
                        argument.getAnnotationMetadata().stringValue(QueryValue.class).orElse(argument.getName()),
                        argument);
            } else if (argument.isAnnotationPresent(Body.class) && argument.getType().isRecord()) {
                for (RecordComponent field : argument.getType().getRecordComponents()) {
                    bodyFieldTypes.put(field.getName(), Argument.of(field.getGenericType()));
                }
            } else if (argument.isAnnotationPresent(Body.class)) {
                freeBody = argument;
            }
        }
    }

    /** Returns the names that the route ignores. */
    List<String> check(HttpParameters parameters, byte[] json) throws BadRequestException {
        List<String> ignored = new ArrayList<>();
        for (String name : parameters.names()) {
            Argument<?> type = queryFieldTypes.get(name);
            if (type == null) {
                ignored.add(checkUnknownField(name, queryFieldTypes.keySet(), bodyFieldTypes.keySet(), "body"));
            } else {
                checkParameter(name, parameters.getAll(name), type);
            }
        }
        if (freeBody != null) {
            FieldTypes.check("body", JsonBody.parseFields(json), freeBody);
        } else if (!rules.reads()) {
            checkBody(JsonBody.parseFields(json), ignored);
        }
        return ignored;
    }

    private void checkParameter(String name, List<String> values, Argument<?> type) throws BadRequestException {
        requireNotEmpty(name, values);
        if (Collection.class.isAssignableFrom(type.getType())) {
            return;
        }
        if (Set.copyOf(values).size() > 1) {
            throw BadRequestException.forDuplicateField(name);
        }
        for (String value : values) {
            // Micronaut reads a query as a form: empty is absent, and a checkbox is on or off.
            if (!value.isEmpty() && !(type.getWrapperType() == Boolean.class && value.matches("(?i)on|off|y|n"))) {
                FieldTypes.check(name, value, type);
            }
        }
    }

    private void checkBody(Map<?, ?> fields, List<String> ignored) throws BadRequestException {
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            String name = String.valueOf(field.getKey());
            Argument<?> type = bodyFieldTypes.get(name);
            if (type == null) {
                ignored.add(checkUnknownField(name, bodyFieldTypes.keySet(), queryFieldTypes.keySet(), "query"));
            } else if (field.getValue() != null) {
                requireNotEmpty(name, field.getValue());
                FieldTypes.check(name, field.getValue(), type);
            } else if (rules.selectsAll(fields)) {
                // Beside a value, null is how generated clients leave a field out.
                throw new BadRequestException(name,
                        "is null, which would select everything; give it a value, or leave it out");
            }
        }
    }

    private void requireNotEmpty(String name, Object value) throws BadRequestException {
        if ((value.equals("") || value instanceof List<?> list && list.contains(""))
                && !rules.mayBeEmpty(name)) {
            throw new BadRequestException(name, "is empty; give it a value, or leave it out");
        }
    }

    private String checkUnknownField(String name, Set<String> known, Set<String> elsewhere, String place)
            throws BadRequestException {
        String problem = "unknown field \"" + BadRequestException.sanitizeFieldName(name) + "\"; ";
        Optional<String> meant = elsewhere.contains(name) ? Optional.empty() : nearMiss(name, known);
        if (meant.isPresent()) {
            throw new BadRequestException(problem + "did you mean \"" + meant.get() + "\"?");
        }
        Optional<String> misplaced = nearMiss(name, elsewhere);
        if (misplaced.isPresent()) {
            throw new BadRequestException(misplaced.get(), "belongs in the " + place);
        }
        if (rules.isStrict()) {
            throw new BadRequestException(
                    problem + (known.isEmpty() ? "this route takes none" : "known here: " + String.join(", ", known)));
        }
        return BadRequestException.sanitizeFieldName(name);
    }

    /**
     * Two edits make another word of a short one, so most letters must be there too: "nmae" is near "name", and "note"
     * is not.
     */
    private static Optional<String> nearMiss(String name, Set<String> known) {
        String plain = BadRequestException.sanitizeFieldName(name).toLowerCase(Locale.ROOT).replaceAll("[-_ ]", "");
        return Suggestion.nearest(plain, known).filter(near -> near.toLowerCase(Locale.ROOT).chars()
                .filter(letter -> plain.indexOf(letter) < 0).count() <= near.length() / 3);
    }
}

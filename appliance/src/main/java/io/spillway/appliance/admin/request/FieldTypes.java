package io.spillway.appliance.admin.request;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.micronaut.core.type.Argument;
import org.jspecify.annotations.Nullable;

/** Refuses values that Micronaut would round, or report in Java's terms. Numbers and booleans may be quoted. */
final class FieldTypes {
    private FieldTypes() {}

    static void check(String field, @Nullable Object value, Argument<?> declared) throws BadRequestException {
        Class<?> type = declared.getWrapperType();
        if (Collection.class.isAssignableFrom(type)) {
            if (!(value instanceof List<?> elements)) {
                throw new BadRequestException(field, "must be a list");
            }
            for (Object element : elements) {
                check(field, element, declared.getTypeParameters()[0]);
            }
        } else if (type == Map.class) {
            if (!(value instanceof Map<?, ?> entries)) {
                throw new BadRequestException(field, "must be an object");
            }
            for (Map.Entry<?, ?> entry : entries.entrySet()) {
                if (entry.getValue() != null) {
                    check(String.valueOf(entry.getKey()), entry.getValue(), declared.getTypeParameters()[1]);
                }
            }
        } else if (type == Boolean.class && !String.valueOf(value).matches("(?i)true|false|yes|no|1|0|")) {
            throw new BadRequestException(field, "must be true or false");
        } else if (Number.class.isAssignableFrom(type) && !fitsNumericType(value, type)) {
            throw new BadRequestException(field, type == Double.class
                    ? "must be a number"
                    : "must be a whole number of at most " + (type == Long.class ? Long.MAX_VALUE : Integer.MAX_VALUE));
        } else if (type == String.class && (value == null || value instanceof List || value instanceof Map)) {
            throw new BadRequestException(field, "must be text");
        }
    }

    private static boolean fitsNumericType(@Nullable Object value, Class<?> type) {
        try {
            if (type == Double.class) {
                return Double.isFinite(Double.parseDouble(String.valueOf(value)));
            }
            long whole = value instanceof BigDecimal number
                    ? number.longValueExact()
                    : Long.parseLong(String.valueOf(value));
            return type == Long.class || whole == (int) whole;
        } catch (ArithmeticException | NumberFormatException _) {
            return false;
        }
    }
}

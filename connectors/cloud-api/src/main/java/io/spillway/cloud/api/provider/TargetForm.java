package io.spillway.cloud.api.provider;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the dashboard asks for to add a target of one type.
 *
 * @param location fields named after options
 * @param credentials fields named after credentials, which are always shown
 * @param logins further credentials, of which the operator fills in one group
 */
public record TargetForm(String title, List<Field> location, List<Field> credentials, List<Login> logins) {
    public static final Field BUCKET = new Field(TargetOptions.BUCKET, "Bucket", Input.REQUIRED, "my-archive",
            "Must already exist.");
    public static final Field PREFIX = new Field(TargetOptions.PREFIX, "Prefix", Input.OPTIONAL, "none",
            "One for each appliance.");

    public enum Input {
        REQUIRED, OPTIONAL, SECRET, URL, PATH
    }

    /** @param choices if there are any, the only legal values; the first is the default */
    public record Field(String name, String label, Input input, String placeholder, String hint, List<Choice> choices) {
        public Field(String name, String label, Input input, String placeholder, String hint) {
            this(name, label, input, placeholder, hint, List.of());
        }

        public Field(String name, String label, Input input) {
            this(name, label, input, "", "");
        }
    }

    public record Choice(String value, String label) {}

    public record Login(String title, List<Field> fields) {}

    public static Field endpoint(String hint) {
        return new Field(TargetOptions.ENDPOINT, "Endpoint", Input.URL, "https://", hint);
    }

    public List<String> credentialNames() {
        return Stream.concat(credentials.stream(), logins.stream().flatMap(login -> login.fields().stream()))
                .map(Field::name).toList();
    }
}

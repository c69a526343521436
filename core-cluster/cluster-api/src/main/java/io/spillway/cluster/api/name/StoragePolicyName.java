package io.spillway.cluster.api.name;

/** The name of a storage policy of the namespace, such as {@code single} or {@code two-copies}. */
public record StoragePolicyName(String value) {
    public StoragePolicyName {
        // Every row of a listing has a name, so this avoids a regular expression.
        boolean legal = !value.isEmpty() && value.length() <= 64;
        for (int i = 0; legal && i < value.length(); i++) {
            char c = value.charAt(i);
            legal = (c < 128 && Character.isLetterOrDigit(c)) || (i > 0 && (c == '_' || c == '-'));
        }
        if (!legal) {
            throw new IllegalArgumentException(
                    "storage policy name \"" + value + "\" is not legal: use 1 to 64 of A-Z a-z 0-9 _ -");
        }
    }

    @Override
    public String toString() {
        return value;
    }
}

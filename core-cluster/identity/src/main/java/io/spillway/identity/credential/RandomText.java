package io.spillway.identity.credential;

import java.security.SecureRandom;
/** IDs and secrets of the lengths that AWS gives them. */
public record RandomText(SecureRandom random) {
    private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    public String id(String prefix) {
        return prefix + draw(16);
    }

    /** Returns a secret of 200 random bits. */
    public String secret() {
        return draw(40);
    }

    private String draw(int length) {
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, BASE32.length()).forEach(index -> text.append(BASE32.charAt(index)));
        return text.toString();
    }
}

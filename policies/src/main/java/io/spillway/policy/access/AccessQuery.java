package io.spillway.policy.access;

import java.util.List;
import java.util.function.Function;
/**
 * One action on one resource, as policies see it.
 *
 * @param account of the caller; an empty string if it has none
 * @param arns all names of the caller, such as a role and its session
 * @param keys the values of each lower-case condition key; none if the request lacks the key
 */
public record AccessQuery(String account, List<String> arns, String action, String resource,
        Function<String, List<String>> keys, WorkLimit work) {
    public AccessQuery(String account, List<String> arns, String action, String resource,
            Function<String, List<String>> keys) {
        this(account, arns, action, resource, keys, new WorkLimit());
    }

    /** The ARN of an account itself. */
    public static String rootArn(String account) {
        return "arn:aws:iam::" + account + ":root";
    }
}

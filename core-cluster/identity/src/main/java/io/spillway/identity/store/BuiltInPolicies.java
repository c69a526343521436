package io.spillway.identity.store;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
/** The managed policies that every account has, under the ARNs that tools know from AWS. */
public final class BuiltInPolicies {
    /** The built-in policies by ID, which is the ARN. */
    public static final Map<String, Entity> ALL = Stream
            .of(allowing("AdministratorAccess", "*"), allowing("AmazonS3FullAccess", "s3:*"),
                    allowing("AmazonS3ReadOnlyAccess", "s3:Get*", "s3:List*"), allowing("IAMFullAccess", "iam:*"),
                    allowing("IAMReadOnlyAccess", "iam:Get*", "iam:List*"))
            .collect(Collectors.toUnmodifiableMap(Entity::id, policy -> policy));

    private BuiltInPolicies() {}

    private static Entity allowing(String name, String... actions) {
        String document = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["%s"],"Resource":"*"}]}"""
                .formatted(String.join("\",\"", actions));
        return new Entity(EntityKind.POLICY, EntityKind.POLICY.arn("aws", "/", name), name, "/", 0, Map.of(), Map.of(),
                Set.of(), new Entity.Policy("", List.of(new Entity.Version(1, document, 0)), 1, 1));
    }
}

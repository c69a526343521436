package io.spillway.appliance.wiring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.account.IamException;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.ObjectRef;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.functions.api.Deployment;
import io.spillway.functions.api.FunctionException;
import io.spillway.functions.api.Invocation;
import io.spillway.functions.registry.FunctionSettings;
import io.spillway.functions.runtime.WasmRuntime;
import io.spillway.identity.credential.Authenticator;
import io.spillway.identity.credential.ParsedPolicies;
import io.spillway.policy.access.AccessPolicy;

/**
 * Gives a function the permissions of its IAM role, or else those to read, list, write and tag in the buckets that
 * trigger it.
 */
record FunctionPrincipals(Authenticator identities) implements WasmRuntime.Principals {
    @Override
    public AccountPrincipal of(Deployment function, Invocation invocation)
            throws FunctionException, ObjectStoreException {
        AccountName account = function.id().account();
        try {
            if (function.role().isPresent()) {
                return identities.rolePrincipal(account, function.role().get()).orElseThrow(() -> new FunctionException(
                        "account " + account + " has no role " + function.role().get()
                                + "; create it with: aws iam create-role"));
            }
            String arn = "arn:aws:sts::" + account + ":function/" + function.id().name();
            List<AccessPolicy> policies = List
                    .of(ParsedPolicies.identity("default policy of functions", policy(function, invocation)));
            // As a session policy, it also caps what bucket policies and ACLs grant to everyone.
            return new AccountPrincipal(account, arn, new KeyRights(KeyRights.Access.READ_WRITE, Optional.empty(), ""),
                    new Identity.Iam(List.of(arn), policies, Optional.of(policies), Map.of("aws:principalarn",
                            List.of(arn), "aws:principalaccount", List.of(account.value()))));
        } catch (IamException e) {
            throw new ObjectStoreException.Unavailable(e.text(), Duration.ofSeconds(1), e);
        }
    }

    /** The bucket of a batch or a test counts as a trigger's. */
    private static String policy(Deployment function, Invocation invocation) {
        String resources = Stream
                .concat(function.triggers().stream().flatMap(trigger -> FunctionSettings.bucket(trigger).stream()),
                        invocation.object().map(ObjectRef::container).stream())
                .map(ContainerName::localName).distinct()
                .map(bucket -> "\"arn:aws:s3:::" + bucket + "\",\"arn:aws:s3:::" + bucket + "/*\"")
                .collect(Collectors.joining(","));
        return resources.isEmpty()
                ? """
                        {"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":"s3:*","Resource":"*"}]}"""
                : """
                        {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Resource":[%s],"Action":
                        ["s3:GetObject","s3:GetObjectTagging","s3:ListBucket",\
                        "s3:PutObject","s3:PutObjectTagging"]}]}"""
                        .formatted(resources);
    }
}

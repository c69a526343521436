package io.spillway.cluster.access;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.spillway.cluster.api.access.BucketAccess;
import io.spillway.cluster.api.access.Identity;
import io.spillway.cluster.api.name.AccountName;
import io.spillway.cluster.api.name.ContainerName;
import io.spillway.cluster.api.object.Authoriser;
import io.spillway.cluster.api.object.KeyRights;
import io.spillway.cluster.api.object.RequestContext.Principal.AccountPrincipal;
import io.spillway.policy.access.AccessPolicy;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares the evaluator with IAM's flow chart, for a user who lists a bucket of account "a". */
class AccessModelTest {
    private record Rule(boolean deny, String principal, boolean notAction, boolean sameAction, boolean notResource,
            boolean sameResource) {
        boolean applies() {
            return notAction != sameAction && notResource != sameResource;
        }

        String json(boolean withPrincipal) {
            return "{'Effect':'%s',%s'%sAction':'%s','%sResource':'arn:aws:s3:::%s'}"
                    .formatted(deny ? "Deny" : "Allow", withPrincipal ? "'Principal':{'AWS':'" + principal + "'}," : "",
                            notAction ? "Not" : "", sameAction ? "s3:List*" : "s3:PutObject", notResource ? "Not" : "",
                            sameResource ? "bucket" : "bucket/*")
                    .replace('\'', '"');
        }
    }

    private static String user(String account) {
        return "arn:aws:iam::" + account + ":user/u";
    }

    private static List<Rule> rules(Random random) {
        return Stream
                .generate(() -> new Rule(random.nextInt(6) == 0,
                        List.of("*", "a", "b", user("a"), user("b")).get(random.nextInt(5)), random.nextBoolean(),
                        random.nextInt(4) > 0, random.nextInt(4) == 0, random.nextInt(4) > 0))
                .limit(random.nextInt(1, 4)).toList();
    }

    private static String json(List<Rule> rules, boolean withPrincipal) {
        return "{\"Statement\":" + rules.stream().map(rule -> rule.json(withPrincipal)).toList() + "}";
    }

    private static List<AccessPolicy> policy(List<Rule> rules) throws Exception {
        return List.of(AccessPolicy.parse("p", json(rules, false), AccessPolicy.Kind.IDENTITY));
    }

    @Test
    void decisionsEqualThoseOfTheModel() throws Exception {
        Random random = new Random(40);
        int allowed = 0;
        for (int round = 0; round < 2000; round++) {
            String account = random.nextBoolean() ? "a" : "b";
            List<Rule> own = rules(random);
            List<Rule> session = random.nextBoolean() ? rules(random) : List.of();
            List<Rule> bucket = rules(random);
            boolean aclForB = random.nextInt(4) == 0;

            List<Rule> forCaller = bucket.stream()
                    .filter(rule -> rule.applies() && List.of("*", account, user(account)).contains(rule.principal))
                    .toList();
            boolean identity = own.stream().anyMatch(Rule::applies);
            boolean expected = Stream.of(own, session, forCaller).flatMap(List::stream)
                    .noneMatch(rule -> rule.deny && rule.applies())
                    && (session.isEmpty() || session.stream().anyMatch(Rule::applies))
                    && (account.equals("a")
                            ? identity || forCaller.stream().anyMatch(rule -> !rule.principal.equals("a"))
                            : identity && (aclForB || !forCaller.isEmpty()));

            var caller = new AccountPrincipal(new AccountName(account), "key", KeyRights.ALL,
                    new Identity.Iam(List.of(user(account)), policy(own),
                            session.isEmpty() ? Optional.empty() : Optional.of(policy(session)), Map.of()));
            BucketAccess settings = BucketAccess.of(Map.of("policy", json(bucket, true), "ownership", "ObjectWriter",
                    "public-access-block", "[]", "acl", "a a=FULL_CONTROL b=" + (aclForB ? "READ" : "WRITE")));
            assertThat(
                    new AccessEvaluation(caller, _ -> {}, Authoriser.Action.LIST_OBJECTS,
                            new Authoriser.Resource.PrefixResource(new AccountName("a"), new ContainerName("bucket"),
                                    ""),
                            () -> settings).decide("s3:ListBucket").allowed())
                    .as("round %d: %s %s %s %s", round, account, own, session, bucket).isEqualTo(expected);
            allowed += expected ? 1 : 0;
        }
        assertThat(allowed).isBetween(200, 1800);
    }
}

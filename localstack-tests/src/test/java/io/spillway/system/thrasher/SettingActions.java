package io.spillway.system.thrasher;

import java.net.http.HttpRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import io.spillway.system.function.CommandLine;
import io.spillway.system.thrasher.Plan.Feature;

/** What administrators set outside buckets. */
final class SettingActions {
    static final List<Action> ALL = List.of(new Action("access-key", 2, SettingActions::accessKey),
            new Action("iam-user", 3, Feature.IDENTITIES, SettingActions::user),
            new Action("revoke", 4, SettingActions::revoke),
            new Action("leaked-key", 1, on -> on.has(Feature.IDENTITIES) && PolicyActions.isThisBuild(on),
                    SettingActions::leakedKey),
            new Action("quota", 1, SettingActions::quota),
            new Action("scanner-key", 1, Deployment::isUpgraded, SettingActions::scannerKey),
            new Action("config-apply", 2, Deployment::isUpgraded, SettingActions::configApply),
            new Action("admin-key", 3, Feature.ADMINISTRATION, SettingActions::adminKey),
            new Action("webhook", 1, Feature.ADMINISTRATION, on -> endpoint(on, "webhook")),
            new Action("alert-channel", 1, Feature.ADMINISTRATION, on -> endpoint(on, "alert")),
            new Action("paused-policy", 1, Feature.ADMINISTRATION, SettingActions::pausedPolicy),
            new Action("masking-function", 3, Feature.FUNCTIONS, SettingActions::mask));

    /** The command that revokes a credential, by the start of its fact's name. The rest is the argument. */
    private static final Map<String, String> REVOCATIONS = Map.of("access key ", "key delete ", "IAM user ",
            "account identity revoke ", "admin key ", "key admin delete ");

    private SettingActions() {}

    static Fact add(Deployment on, String name, Tenant tenant, String value, Fact.Probe probe)
            throws Exception {
        Fact fact = on.model.settings.stream().filter(known -> known.name.equals(name)).findFirst().orElseGet(() -> {
            on.model.settings.add(new Fact(name, tenant, probe));
            return on.model.settings.getLast();
        });
        acknowledge(on, fact, value);
        return fact;
    }

    /** Above three nodes, a setting takes a moment to reach them all. */
    private static void acknowledge(Deployment on, Fact fact, String value) throws Exception {
        on.note(fact.name + ": " + value);
        fact.acknowledge(value);
        Unavailable.await(fact.name + " on every node", () -> {
            Set<String> seen = new HashSet<>();
            for (int i = 0; i < on.primary.nodes.size(); i++) {
                seen.add(fact.probe.read(on.primary));
            }
            return seen;
        }, Set.of(value)::equals);
    }

    private static String admitted(Client.Response response) {
        return response.status() == 200 ? Fact.PRESENT : Fact.ABSENT;
    }

    private static void accessKey(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        Client key = Client.of(on.primary.json(tenant.namespace, "key create --read-only --account", tenant.account));
        add(on, "access key " + key.keyId(), tenant, Fact.PRESENT,
                site -> admitted(key.send(site.s3(), "GET", "/"))).secretKind = Optional.of("access key");
        on.model.deny("writing with the read-only key " + key.keyId(),
                site -> key.send(site.s3(), "PUT", "/forbidden").status() == 200);
    }

    private static void scannerKey(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        String id = Client.of(on.primary.json(tenant.namespace, "key create --scanner --account", tenant.account))
                .keyId();
        add(on, "scanner " + id, tenant, Fact.PRESENT, site -> site.json(tenant.namespace, "key list").valueStream()
                .anyMatch(key -> key.get("accessKeyId").asText().equals(id) && key.path("scanner").asBoolean())
                        ? Fact.PRESENT
                        : Fact.ABSENT).secretKind = Optional.of("access key");
    }

    private static void user(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        addUser(on, tenant, tenant.client);
    }

    private static Fact addUser(Deployment on, Tenant tenant, Client creator) throws Exception {
        String name = on.newName("user");
        String arn = creator.iam(on.primary, "CreateUser&UserName=" + name).element("Arn");
        creator.iam(on.primary,
                "AttachUserPolicy&PolicyArn=arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess&UserName=" + name);
        Client.Response created = creator.iam(on.primary, "CreateAccessKey&UserName=" + name);
        Client key = new Client(created.element("AccessKeyId"), created.element("SecretAccessKey"));
        Fact user = add(on, "IAM user " + arn, tenant, Fact.PRESENT, site -> admitted(key.send(site.s3(), "GET", "/")));
        user.secretKind = Optional.of("IAM");
        on.model.deny("writing as " + arn, site -> key.send(site.s3(), "PUT", "/forbidden").status() == 200);
        return user;
    }

    private static void leakedKey(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        Client key = Client.of(on.primary.json(tenant.namespace, "key create --account", tenant.account));
        Fact leaked = add(on, "access key " + key.keyId(), tenant, Fact.PRESENT,
                site -> admitted(key.send(site.s3(), "GET", "/")));
        leaked.secretKind = Optional.of("access key");
        Fact user = addUser(on, tenant, key);
        // With 4, it lists grants from before an upgrade, whose authors are unknown.
        Unavailable.await("the revocation of " + key.keyId(),
                () -> on.primary.attempt(tenant.namespace, "key revoke --yes", key.keyId()),
                command -> command.code() == 0 || command.code() == 4);
        acknowledge(on, leaked, Fact.ABSENT);
        acknowledge(on, user, Fact.ABSENT);
    }

    private static void adminKey(Deployment on) throws Exception {
        String name = on.newName("admin");
        String token = on.primary.json(Site.DEFAULT, "key admin create --role viewer", name).get("token").asText();
        add(on, "admin key " + name, on.tenants.getFirst(), Fact.PRESENT,
                site -> admitted(Client.send(HttpRequest.newBuilder(site.next().process.admin().resolve("/v1/targets"))
                        .header("Authorization", "Bearer " + token)))).secretKind = Optional.of("admin key");
    }

    private static Optional<String> revocation(Fact fact) {
        return REVOCATIONS.entrySet().stream().filter(kind -> fact.name.startsWith(kind.getKey())).findFirst()
                .map(kind -> fact.name.replace(kind.getKey(), kind.getValue()));
    }

    private static void revoke(Deployment on) throws Exception {
        List<Fact> valid = on.model.settings.stream().filter(fact -> fact.exists() && revocation(fact).isPresent())
                .toList();
        if (valid.isEmpty()) {
            accessKey(on);
            return;
        }
        Fact credential = on.any(valid);
        on.primary.run(credential.tenant.namespace, revocation(credential).orElseThrow());
        acknowledge(on, credential, Fact.ABSENT);
    }

    private static void quota(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        String objects = String.valueOf(on.random.nextInt(100_000, 200_000));
        on.primary.run(tenant.namespace, "account quota", tenant.account, "--objects", objects);
        addQuota(on, tenant, objects);
    }

    private static void configApply(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        String objects = String.valueOf(on.random.nextInt(200_000, 300_000));
        on.config.apply(tenant, "max-objects", objects);
        addQuota(on, tenant, objects);
    }

    private static void addQuota(Deployment on, Tenant tenant, String objects) throws Exception {
        add(on, "quota of " + tenant.account, tenant, objects,
                site -> site.json(tenant.namespace, "account list").valueStream()
                        .filter(account -> account.get("account").asText().endsWith(tenant.account)).findFirst()
                        .map(account -> account.at("/objects/may").asText(Fact.ABSENT)).orElse(Fact.ABSENT));
    }

    private static void endpoint(Deployment on, String kind) throws Exception {
        String name = on.newName(kind);
        on.primary.run(Site.DEFAULT, kind + " add --allow-private", name, on.deadEnd() + "/" + name);
        add(on, name, on.tenants.getFirst(), Fact.PRESENT,
                site -> listed(site.json(Site.DEFAULT, kind + " list"), name)).secretKind = Optional.of(kind);
    }

    private static String listed(JsonNode list, String name) {
        return list.toString().contains(name) ? Fact.PRESENT : Fact.ABSENT;
    }

    private static void pausedPolicy(Deployment on) throws Exception {
        Tenant tenant = on.any(on.tenants);
        String name = on.newName("policy");
        on.applyPolicy(on.primary, tenant, name, name, "expire: {}");
        on.primary.run(tenant.namespace, "policy pause", name);
        add(on, "pause of " + name, tenant, Fact.PRESENT,
                site -> site.json(tenant.namespace, "policy list").valueStream()
                        .filter(policy -> policy.get("policy").asText().endsWith(name)).findFirst()
                        .map(policy -> listed(policy.get("state"), "paused")).orElse(Fact.ABSENT));
    }

    private static void mask(Deployment on) throws Exception {
        Tenant tenant = on.tenants.getFirst();
        ModelBucket bucket = ClientActions.createBucket(on, tenant);
        String name = on.newName("mask");
        String key = ModelBucket.COLD + "masked";
        Action.Body deploy = _ -> on.primary.run(tenant.namespace, "function deploy", CommandLine.example("redact"),
                "--name", name, "--account", tenant.account, "--on", "get:" + bucket.name + "/" + key);
        deploy.run(on);
        Fact function = add(on, "function " + name, tenant, Fact.PRESENT,
                site -> listed(site.json(tenant.namespace, "function list --account", tenant.account), name));
        function.secretKind = Optional.of("function");
        on.functions.add(_ -> {
            if (function.probe.read(on.primary).equals(Fact.ABSENT)) {
                return;
            }
            if (bucket.existence.probe.read(on.primary).equals(Fact.ABSENT)) {
                on.primary.run(tenant.namespace, "function delete", name, "--account", tenant.account);
                function.acknowledge(Fact.ABSENT);
            } else {
                deploy.run(on);
            }
        });
        tenant.client.change(on.primary, "PUT", bucket.path(key), "write to ada@example.org");
        on.model.deny("reading " + bucket + "/" + key + " unmasked",
                site -> tenant.client.send(site.s3(), "GET", bucket.path(key)).text().contains("ada@"));
    }
}

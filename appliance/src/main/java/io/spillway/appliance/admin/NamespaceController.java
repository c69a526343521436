package io.spillway.appliance.admin;

import java.util.List;
import java.util.Optional;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.PathVariable;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.micronaut.serde.annotation.Serdeable;
import io.spillway.admin.NamespaceAnswer;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.configuration.S3Configuration;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.account.AccountUsage;
import io.spillway.cluster.api.name.Namespace;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.cluster.api.name.StoragePolicyName;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.api.view.ClusterView;
import io.spillway.cluster.api.view.ClusterView.ClusterStatus;
import io.spillway.cluster.directory.SealedSite;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.cluster.registry.NamespaceRegistry;
import org.jspecify.annotations.Nullable;

/** Namespaces. The query parameter {@code namespace} selects one on the other routes. */
@Controller(NamespaceController.ROUTE_PATH)
@ExecuteOn(TaskExecutors.BLOCKING)
public class NamespaceController {
    static final String ROUTE_PATH = "/v1/namespaces";

    private final RegistryDirectory directory;
    private final NamespaceRegistry registry;
    private final ClusterView view;
    private final S3Configuration s3;

    NamespaceController(ClusterNode cluster, ClusterView view, AdminServer.NodeDescription facts) {
        this.directory = cluster.registry();
        this.view = view;
        this.s3 = facts.configuration().s3();
        this.registry = new NamespaceRegistry(directory, facts.configuration().store().storagePolicies(), s3.domain());
    }

    /** The default namespace, and then the others by name. */
    @Get
    @Needs(Role.VIEWER)
    List<NamespaceAnswer> listNamespaces() throws ObjectStoreException {
        ClusterStatus status = view.status();
        return directory.namespaces().names().stream().map(name -> toAnswer(name, status)).toList();
    }

    /** Creates a namespace, or changes the given settings of an existing one. */
    @Post
    @Needs(Role.OPERATOR)
    NamespaceAnswer createNamespace(@Body NewNamespace wanted) throws ObjectStoreException {
        NamespaceName name = Parameter.read(NamespaceName::new, wanted.name());
        Namespace old = directory.namespaces().find(name)
                .orElseGet(() -> new Namespace(name, s3.region(), Optional.empty(), Optional.empty(), List.of()));
        applyChange(HttpStatus.BAD_REQUEST, () -> registry.put(wanted.applyTo(old, s3.region())));
        return toAnswer(name, view.status());
    }

    /** Removes a namespace that has no accounts, targets, policies, webhooks or other site. */
    @Delete("/{name}")
    @Needs(Role.OPERATOR)
    void removeNamespace(@PathVariable String name) {
        NamespaceName namespace = Parameter.read(NamespaceName::new, name);
        applyChange(directory.namespaces().exists(namespace) ? HttpStatus.CONFLICT : HttpStatus.NOT_FOUND,
                () -> registry.remove(namespace));
    }

    private static void applyChange(HttpStatus refusal, Runnable change) {
        try {
            change.run();
        } catch (IllegalArgumentException e) {
            throw new HttpStatusException(refusal, e.getMessage());
        } catch (IllegalStateException e) {
            throw new HttpStatusException(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
        }
    }

    private NamespaceAnswer toAnswer(NamespaceName name, ClusterStatus status) {
        Namespace settings = directory.namespaces().find(name)
                .orElseGet(() -> new Namespace(name, s3.region(), s3.domain(), Optional.empty(), List.of()));
        List<AccountUsage> accounts = status.accounts().stream().filter(usage -> name.contains(usage.account()))
                .toList();
        return new NamespaceAnswer(name.value(), settings.region(), settings.domain().orElse(null),
                settings.storagePolicy().orElse(status.defaultStoragePolicy()).value(), settings.slots(),
                accounts.size(),
                accounts.stream().mapToLong(AccountUsage::containers).sum(),
                accounts.stream().mapToLong(AccountUsage::objects).sum(),
                accounts.stream().mapToLong(AccountUsage::bytes).sum(),
                directory.site(name).map(SealedSite::name).orElse(null), !directory.secondaries().contains(name));
    }

    /** An absent setting keeps its value, and an empty one is cleared. */
    @Serdeable
    record NewNamespace(@Nullable String name, @Nullable String region, @Nullable String domain,
            @Nullable String storagePolicy, @Nullable List<String> slots) {
        Namespace applyTo(Namespace old, String defaultRegion) {
            return new Namespace(old.name(), region == null ? old.region() : unlessEmpty(region).orElse(defaultRegion),
                    domain == null ? old.domain() : unlessEmpty(domain),
                    storagePolicy == null
                            ? old.storagePolicy()
                            : unlessEmpty(storagePolicy).map(StoragePolicyName::new),
                    slots == null ? old.slots() : slots.stream().flatMap(slot -> unlessEmpty(slot).stream()).toList());
        }

        private static Optional<String> unlessEmpty(@Nullable String text) {
            return Optional.ofNullable(text).filter(value -> !value.isEmpty());
        }
    }
}

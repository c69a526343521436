package io.spillway.appliance.resource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

import io.micronaut.context.annotation.Requires;
import io.micronaut.http.HttpRequest;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.exceptions.HttpStatusException;
import io.micronaut.scheduling.TaskExecutors;
import io.micronaut.scheduling.annotation.ExecuteOn;
import io.spillway.admin.ResourceType;
import io.spillway.admin.ResourcesAnswer;
import io.spillway.admin.ResourcesAnswer.DeclaredResource;
import io.spillway.admin.ResourcesAnswer.ResourceChange;
import io.spillway.appliance.admin.AccessFilter;
import io.spillway.appliance.admin.AccessFilter.Needs;
import io.spillway.appliance.admin.RequestNamespace;
import io.spillway.appliance.credentials.AdminKeys.Role;
import io.spillway.cli.config.ResourceFolder;
import io.spillway.cluster.ClusterNode;
import io.spillway.cluster.api.object.ObjectStoreException;
import io.spillway.cluster.directory.engine.port.RegistryDirectory;
import io.spillway.membership.ClusterMembership;

/** The settings of all namespaces as resources, for {@code spillway config}. */
@Controller("/v1/resources")
@Requires(beans = ClusterMembership.class)
@ExecuteOn(TaskExecutors.BLOCKING)
class ResourceController {
    private final List<ResourceKind> kinds;
    private final RegistryDirectory directory;

    ResourceController(List<ResourceKind> kinds, ClusterNode cluster) {
        this.kinds = kinds.stream().sorted(Comparator.comparing(ResourceKind::type)).toList();
        this.directory = cluster.registry();
    }

    /** All resources, without the values of secrets. It fails if one cannot be read. */
    @Get
    @Needs(Role.OPERATOR)
    ResourcesAnswer listResources() throws Exception {
        directory.awaitCurrent();
        List<DeclaredResource> resources = new ArrayList<>();
        for (ResourceKind kind : kinds) {
            for (String name : new TreeSet<>(kind.names())) {
                kind.read(name).map(TreeMap::new).ifPresent(settings -> {
                    List<String> secrets = settings.keySet().stream().filter(key -> Reconciliation.isSecret(kind, key))
                            .toList();
                    secrets.forEach(settings::remove);
                    resources.add(new DeclaredResource(kind.type().toString(), name, settings, secrets,
                            kind.type().removal().orElse(null)));
                });
            }
        }
        return new ResourcesAnswer(resources, ResourceType.omitted());
    }

    /** The files that {@code spillway config export} writes. */
    @Get("/files")
    @Needs(Role.OPERATOR)
    ResourcesAnswer.ExportedFiles exportResources() throws Exception {
        return new ResourcesAnswer.ExportedFiles(ResourceFolder.files(listResources().resources()));
    }

    /**
     * Compares a resource with its description, and changes nothing. An invalid description is answered with its
     * problem.
     */
    @Post("/checks")
    @Needs(Role.OPERATOR)
    ResourceChange checkResource(HttpRequest<?> request, @Body ResourceDescription wanted) throws Exception {
        // A periodic diff would push the real changes out of the audit log.
        AccessFilter.skipAudit(request);
        Reconciliation reconciliation = newReconciliation(wanted);
        try {
            return reconciliation.check();
        } catch (InvalidSetting e) {
            return new ResourceChange(String.valueOf(wanted.kind()), String.valueOf(wanted.name()), false, List.of(),
                    List.of(), List.of(), e.problem());
        }
    }

    /** Creates or changes a resource. Policies are applied through their plans instead. */
    @Post
    @Needs(Role.OPERATOR)
    ResourceChange applyResource(@Body ResourceDescription wanted) throws Exception {
        try {
            return newReconciliation(wanted).apply();
        } catch (InvalidSetting e) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    (e.problem().key().isEmpty() ? "" : e.problem().key() + ": ") + e.getMessage());
        }
    }

    private Reconciliation newReconciliation(ResourceDescription wanted) throws ObjectStoreException {
        Optional<ResourceKind> kind = kinds.stream().filter(one -> one.type().toString().equals(wanted.kind()))
                .findFirst();
        if (kind.isEmpty() || wanted.name() == null) {
            throw new HttpStatusException(HttpStatus.BAD_REQUEST,
                    "a resource needs a name, and a kind out of " + List.of(ResourceType.values()));
        }
        directory.awaitCurrent();
        return new Reconciliation(kind.get(),
                RequestNamespace.current().isDefault() || !kind.get().type().isNamespaced()
                        ? wanted.name()
                        : RequestNamespace.qualify(wanted.name()),
                wanted, new PendingResources(new HashSet<>(wanted.pending()), directory));
    }
}

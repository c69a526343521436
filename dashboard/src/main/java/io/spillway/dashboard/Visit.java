package io.spillway.dashboard;

import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import gg.jte.html.HtmlTemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import io.micronaut.http.HttpResponse;
import io.micronaut.http.HttpStatus;
import io.micronaut.http.MutableHttpResponse;
import io.spillway.admin.AdminClient;
import io.spillway.admin.AdminClient.RefusedException;
import io.spillway.admin.AdminClient.UnreachableException;
import io.spillway.admin.Call;
import io.spillway.cluster.api.access.Client;
import io.spillway.cluster.api.name.NamespaceName;
import io.spillway.dashboard.Sessions.Session;

/** The context of one authenticated dashboard request: the user, and an API client with that user's permissions. */
public final class Visit {
    public static final String HTML_MEDIA_TYPE = "text/html;charset=utf-8";
    /** Each role includes the permissions of the roles before it. */
    private static final List<String> ROLES = List.of("viewer", "author", "operator");

    private final Session session;
    private final String path;
    private final NamespaceName namespace;
    private final Client browser;
    private final AdministrationApi api;

    Visit(Session session, NamespaceName namespace, String path, Client browser, AdministrationApi api) {
        this.session = session;
        this.path = path;
        this.namespace = namespace;
        this.browser = browser;
        this.api = api;
    }

    public String user() {
        return session.user();
    }

    /** The namespace that an administrator has selected. A tenant's key selects its own. */
    public NamespaceName namespace() {
        return namespace;
    }

    /** Returns this request in another namespace, for a page whose URL names one. */
    public Visit inNamespace(NamespaceName other) {
        return new Visit(session, other, path, browser, api);
    }

    public String role() {
        return session.role();
    }

    public String proof() {
        return session.csrfToken();
    }

    /** Whether this person may do what needs that role. The API decides; this only tells what to offer. */
    public boolean hasRole(String role) {
        return ROLES.indexOf(session.role()) >= ROLES.indexOf(role);
    }

    /** Whether this person logged in with an S3 access key, and so has no administrative role. */
    public boolean isTenant() {
        return session.isTenant();
    }

    /** Whether to offer S3 operations. The gateway decides on each. */
    public boolean mayUseS3() {
        return isTenant() || hasRole("operator");
    }

    /** Whether the page is in this part of the menu. */
    public boolean isIn(String part) {
        return part.equals("/") ? path.equals("/") : path.equals(part) || path.startsWith(part + "/");
    }

    Session session() {
        return session;
    }

    public <T> T call(Call<T> call) throws UnreachableException, RefusedException {
        return client().call(call);
    }

    public void execute(Call<?> call) throws UnreachableException, RefusedException {
        client().execute(call);
    }

    public InputStream open(Call<InputStream> call) throws UnreachableException, RefusedException {
        return client().open(call);
    }

    private AdminClient client() throws UnreachableException {
        return api.client(session.token(), browser).in(namespace);
    }

    /** Returns the named form fields that are not blank, with their {@link Quantities} as the API reads them. */
    public static Map<String, String> nonBlankFields(Map<String, String> form, String... names) {
        Map<String, String> given = new HashMap<>();
        for (String name : names) {
            String value = Quantities.normalize(name, form.getOrDefault(name, "").strip());
            if (!value.isEmpty()) {
                given.put(name, value);
            }
        }
        return given;
    }

    /** Fills in a template. */
    public interface Template {
        void write(HtmlTemplateOutput out);
    }

    public static MutableHttpResponse<String> renderHtml(HttpStatus status, Template template) {
        StringOutput text = new StringOutput();
        template.write(new OwaspHtmlTemplateOutput(text));
        return HttpResponse.<String>status(status).contentType(HTML_MEDIA_TYPE).body(text.toString());
    }

    public static MutableHttpResponse<String> renderHtml(Template template) {
        return renderHtml(HttpStatus.OK, template);
    }

    /** Redirects the browser to a page after an action. */
    public static HttpResponse<String> redirectTo(String page) {
        return HttpResponse.<String>noContent().header("HX-Redirect", page);
    }

    /** Reloads the current page after an action. */
    public static HttpResponse<String> reloadPage() {
        return HttpResponse.<String>noContent().header("HX-Refresh", "true");
    }
}
